// The reader of text files and the quoting of core/text, and cluster files in all saved forms.
#include "core/text/text_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "core/base/text.h"
#include "core/config/deployment.h"
#include "core/text/characters.h"
#include "core/text/quoting.h"
#include "core/text/test/saved_forms.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr TextKind kNote{.name = "a note", .bytes_max = 1 << 20};

std::string plain_or_problem(std::string bytes) {
    const std::optional<TextProblem> problem = make_plain(bytes, kNote);
    return problem ? "line " + std::to_string(problem->line) + ": " + problem->what : bytes;
}

std::string text_or_error(const std::string& path, const TextKind& kind = kNote) {
    const Result<std::string> text = read_text_file(path, kind);
    return text.ok() ? text.value() : text.error().message;
}

TEST(TextFile, EverySavedFormGivesTheSameText) {
    const std::string text = "# 500\u00b5s \u6c34 \U0001f30a\n\n\n\tname: \"a\ufeffb\"\nend";
    for (uint64_t seed = 0; seed < 300; ++seed) {
        EXPECT_EQ(plain_or_problem(saved_form(text, seed)), text) << "seed " << seed;
    }
    EXPECT_EQ(plain_or_problem("\ufeffa\r\r\n\ufeffb\rcafé\n\x1a"), "a\nb\ncafé\n");
    EXPECT_EQ(plain_or_problem(gzipped("a") + gzipped("") + std::string(500, '\0')), "a");
}

TEST(TextFile, BytesThatAreNoUtf8MayOnlyBeInComments) {
    const std::string start = "# Z\xfcrich\ncluster: 1 # \x81\nservers { id: 1 port: 1 host: ";
    EXPECT_TRUE(parse_deployment(start + "'a' }", "f").ok());
    for (const char* host : {"'Z\xfcrich'", "'#\xc3'", "\x93z\x94", "\xa0'a'"}) {
        EXPECT_EQ(parse_deployment(start + host + " }", "f").error().message,
                  std::string("f:3:31: error: this is not UTF-8; ") + kUseUtf8);
    }
    EXPECT_EQ(visible_line("Z\xfcrich \u201cZürich\u201d"), "Z<0xFC>rich \u201cZürich\u201d");
}

TEST(TextFile, DamageIsNeverReadAsAShorterText) {
    const std::string packed = gzipped("one\ntwo\nthree\n");
    for (std::size_t size = 2; size < packed.size(); ++size) {
        EXPECT_THAT(plain_or_problem(packed.substr(0, size)), HasSubstr("cut or damaged")) << size;
        EXPECT_THAT(plain_or_problem(packed + packed.substr(0, size)), HasSubstr("cut or damaged"));
    }
    std::string wrong_checksum = packed;
    wrong_checksum[packed.size() - 6] ^= 1;
    for (const std::string& bytes :
         {wrong_checksum, packed + "f", packed + "four, five and six\n"}) {
        EXPECT_THAT(plain_or_problem(bytes), HasSubstr("cut or damaged"));
    }
    for (const int width : {2, 4}) {
        EXPECT_THAT(plain_or_problem(widened("a\nb\n", width, false) + "cde\n"),
                    HasSubstr("line 3: the file begins in UTF-" + std::to_string(8 * width)));
    }
    EXPECT_THAT(plain_or_problem("a\n" + widened("b\n", 2, false)), HasSubstr("line 2: a zero"));
    EXPECT_THAT(plain_or_problem(gzipped(packed)), HasSubstr("unpack an archive"));
    EXPECT_THAT(plain_or_problem(widened("a\nb", 2, false) + "\x01\xd8" + widened("c", 2, false)),
                HasSubstr("line 2: the file begins in UTF-16LE"));
}

TEST(TextFile, TheLimitHoldsForFilesDevicesAndUnpackedText) {
    const std::string path = testing::TempDir() + "/note_" + std::to_string(::getpid());
    const std::string most(kNote.bytes_max, 'x');
    for (const bool packed : {false, true}) {
        ASSERT_FALSE(write_file(path, packed ? gzipped(most) : most));
        EXPECT_TRUE(text_or_error(path) == most);
        ASSERT_FALSE(write_file(path, packed ? gzipped(most + "x") : most + "x"));
        EXPECT_THAT(text_or_error(path), HasSubstr("more than 1 MiB, the limit for a note"));
    }
    std::filesystem::remove(path);
    EXPECT_THAT(text_or_error("/dev/zero"), HasSubstr("more than 1 MiB"));
    EXPECT_EQ(text_or_error(path), "cannot read a note from '" + path + "': there is no such file");
    EXPECT_THAT(text_or_error(testing::TempDir()), HasSubstr("it is a folder"));
    EXPECT_THAT(text_or_error("-", {"a note", 1 << 20, false}), HasSubstr("it must be a file"));
    EXPECT_THAT(load_deployment("/dev/zero").error().message,
                HasSubstr("limit for a cluster file"));
}

TEST(TextFile, AClusterFileIsTheSameInEverySpellingAndForm) {
    const std::string usual =
        print_deployment(parse_deployment(R"(cluster: 255 page_bytes: 4096 log_files: false
            servers { id: 1 host: "a" port: 8 } servers { id: 2 host: "bc" port: 9 role: LEARNER }
            options { heartbeat_interval: "500us" snapshot_bytes: 1500000 }
            sessions { expire_after: "90s" })",
                                          "f")
                             .value());
    const std::string other =
        "# \u00e4\ncluster: 0xFF; page_bytes: 4 KiB, log_files: False\n"
        "servers: [{ id: 1 host: 'a' port: 010 }, < id: 2 host: 'b' \"c\" port: 9 role: 2 >,]\n"
        "options { heartbeat_interval: '500\u00b5s' snapshot_bytes: \"1.5 MB\" }\n"
        "sessions { expire_after: '1m30s' }";
    for (uint64_t seed = 0; seed < 40; ++seed) {
        const Result<Deployment> read = parse_deployment(saved_form(other, seed), "f");
        ASSERT_TRUE(read.ok()) << "seed " << seed << ": " << read.error().message;
        EXPECT_EQ(print_deployment(read.value()), usual) << "seed " << seed;
        EXPECT_THAT(read.value().notices,
                    testing::ElementsAre(HasSubstr("f:3:35: notice: port is 010")));
    }
    EXPECT_THAT(parse_deployment("cluster: 1 servers { id: 1 host: 'a\u200b' port: 1 }", "f")
                    .error()
                    .message,
                HasSubstr("\"a<U+200B>\" has an invisible space"));
}

TEST(Quoting, MarkdownHasNoActiveMarkup) {
    const std::pair<const char*, const char*> cases[] = {
        {"<b>t</b> &lt;", "&lt;b>t&lt;/b> &amp;lt;"},
        {"*a* _b_ `c` ~d~ $e$", R"(\*a\* \_b\_ \`c\` \~d\~ \$e\$)"},
        {"![l](x) a|b #", R"(!\[l\](x) a\|b \#)"},
        {"http://a www.b", R"(http\://a www\.b)"},
        {"    > a\nb", R"(\> a b)"},
        {"- a", R"(\- a)"},
        {"12. a", R"(12\. a)"},
        {"-5 % of time_limit < 1.5 s & more", "-5 % of time_limit < 1.5 s & more"}};
    for (const auto& [text, quoted] : cases) EXPECT_EQ(markdown_word(text), quoted);
}

TEST(Quoting, CsvHasNoFormulas) {
    for (const std::string text : {"=1+1", "+a", "-a", "-1+a()", "@a", " =a"}) {
        EXPECT_EQ(csv_word(text), "'" + text);
    }
    for (const char* text : {"-5", "-1.5ms", "a=b", ""}) EXPECT_EQ(csv_word(text), text);
    EXPECT_EQ(csv_word("a;=b"), "\"a;=b\"");
    EXPECT_EQ(csv_word("\x1b[0m"), "\ufffd[0m");
}

}  // namespace
}  // namespace wavetank
