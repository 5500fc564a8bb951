// pugixml escapes all texts.
#include "reports/ci/overview_page.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <ostream>
#include <pugixml.hpp>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// Colours and type are those of reports/page/web/style.css.
constexpr const char* kOverviewStyle = R"(
:root{color-scheme:light dark;--pass:light-dark(#9fd3ae,#3d7a50);--unknown:#bf7000;
--fail:light-dark(#b80f3c,#ff6088);--known:light-dark(#2a68ab,#5f9fe3);
--ground:light-dark(#fbfbf9,#15171b);--wash:light-dark(#f0f0ec,#202329);
--ink:light-dark(#1b1d22,#eceef1);--soft:light-dark(#5f636c,#a3a8b1)}
body{font:14px/1.4 Inter,system-ui,sans-serif;max-width:1712px;margin:0 auto;padding:14px 24px;
background:var(--ground);color:var(--ink);overflow-wrap:anywhere}a{color:var(--known)}
h1{font-size:27px;font-weight:650;letter-spacing:-.012em;margin:4px 0}
h2{font-size:18px;margin:22px 0 8px}h3{font-size:16px;margin:0}p{margin:3px 0}
b{color:var(--ground);padding:2px 8px;border-radius:4px;margin-right:8px}b.pass{color:var(--ink)}
.pass{background:var(--pass)}.fail{background:var(--fail)}
.unknown{background:var(--unknown)}.known,.skipped{background:var(--known)}
section{border-left:4px solid #8886;padding-left:10px;margin:12px 0}
section a{display:inline-block;margin-right:14px}
code{font:12px ui-monospace,monospace;background:var(--wash);padding:3px 8px;border-radius:4px}
pre{margin:0 0 0 16px;white-space:pre-wrap}
.evidence{font-size:13px}.evidence td{border:0;padding:1px 12px 1px 0}
.evidence td:first-child{width:72px;padding-left:16px;color:var(--soft)}
.evidence td:nth-child(2){width:36%}
.minor{color:var(--soft);font-size:13px}
table{border-collapse:collapse;width:100%;table-layout:fixed}th{text-align:left}
th:first-child{width:42%}th:nth-child(2){width:14%}
td,th{padding:3px 8px 3px 0;vertical-align:top}tbody{border-top:1px solid #8884}
.seeds{display:flex;gap:1px;height:16px;margin-top:3px}.seeds *{min-width:1px}
.seeds a{border-bottom:4px solid CanvasText}
i{display:inline-block;width:10px;height:10px;margin:0 4px 0 10px}
)";

constexpr const char* kLimitsTitle = "Limits over all seeds";
constexpr const char* kUnmetTitle = "Asked for, and not shown";
constexpr const char* kLeftOutTitle = "Left out";

std::string_view title_of(const Requirement& row) {
    if (row.kind == RequirementKind::OfRuns) return "";  // the headline says it
    if (row.kind == RequirementKind::OfLimit) return kLimitsTitle;
    return row.kind == RequirementKind::OfFile ? kLeftOutTitle : kUnmetTitle;
}

const char* colour_of(const VerdictCounts& counts, uint64_t known) {
    const Verdict verdict = verdict_of(counts);
    return verdict == Verdict::Pass && known > 0 ? "known" : name_of(verdict);
}

std::string counts_in_words(const VerdictCounts& counts, uint64_t known) {
    return to_string(counts) + (known == 0 ? "" : fmt::format("; {} known", known));
}

class OverviewPage {
 public:
    OverviewPage(const Overview& overview, const std::string& file, const Stories& stories)
        : overview_(overview),
          stories_(stories),
          folder_(std::filesystem::absolute(file).parent_path()) {
        for (const Overview::CauseRow& cause : overview.causes)
            numbers_.emplace(std::pair(cause.verdict, cause.key), numbers_.size() + 1);
    }

    void write(std::ostream& out) const {
        pugi::xml_document page;
        page.append_child(pugi::node_doctype).set_value("html");
        pugi::xml_node html = page.append_child("html");
        html.append_attribute("lang") = "en";
        const std::string word = verdict_word(overview_.verdict, false);
        const pugi::xml_node head = add(html, "head");
        add(head, "meta").append_attribute("charset") = "utf-8";
        add(head, "title", word + " " + overview_.headline);
        add(head, "style", kOverviewStyle);
        const pugi::xml_node body = add(html, "body");
        const pugi::xml_node title = add(body, "h1");
        add(title, "b", word, name_of(overview_.verdict));
        add(title, "span", overview_.headline);
        for (const std::string_view note : lines_of(overview_.notes)) add(body, "p", note);
        add(body, "p", overview_.origin, "minor");
        if (!overview_.causes.empty()) add(body, "h2", "Causes");
        for (const Overview::CauseRow& cause : overview_.causes) add_cause(body, cause);
        for (const char* part : {kLimitsTitle, kUnmetTitle, kLeftOutTitle}) add_results(body, part);
        add_scenarios(body);
        page.save(
            out, "",
            pugi::format_raw | pugi::format_no_declaration | pugi::format_no_empty_element_tags,
            pugi::encoding_utf8);
    }

 private:
    static pugi::xml_node add(pugi::xml_node parent, const char* element,
                              std::string_view text = {}, const char* style = nullptr) {
        pugi::xml_node node = parent.append_child(element);
        if (!text.empty()) node.text().set(printable(text).c_str());
        if (style != nullptr) node.append_attribute("class") = style;
        return node;
    }

    void link(pugi::xml_node node, const std::string& path) const {
        std::error_code ignored;
        std::string address;
        for (const char c : std::filesystem::relative(path, folder_, ignored).string()) {
            const auto byte = static_cast<unsigned char>(c);
            const bool is_plain =
                (byte < 0x80 && std::isalnum(byte) != 0) || std::string_view("/._-").contains(c);
            address += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
        }
        node.append_attribute("href") = address.c_str();
    }

    // Empty, unless the cause is an expectation of one file.
    std::string failed_story(const Overview::CauseRow& cause) const {
        if (cause.verdict != Verdict::Fail || cause.oracle != kTimelineRule) return "";
        std::set<std::string> files;
        for (const Overview::ScenarioRow& row : overview_.scenarios) {
            if (std::ranges::count(row.failed, cause.key, &FailedSeeds::cause) > 0)
                files.insert(row.file);
        }
        if (files.size() != 1 || !stories_.contains(*files.begin())) return "";
        return fmt::format("Failed story: “{}”", stories_.at(*files.begin()));
    }

    void add_cause(pugi::xml_node body, const Overview::CauseRow& cause) const {
        const std::size_t number = numbers_.at({cause.verdict, cause.key});
        pugi::xml_node section = add(body, "section");
        section.append_attribute("id") = fmt::format("cause-{}", number).c_str();
        const std::string finding = fmt::format(
            "{}: {}{}", cause.oracle, cause.runs > 1 ? "in the shortest run: " : "", cause.message);
        const std::string story = failed_story(cause);
        add(section, "h3", fmt::format("{}. {}", number, story.empty() ? finding : story));
        if (!story.empty()) add(section, "p", finding);
        add(section, "p", words_of_rule(cause.oracle, cause.verdict), "minor");
        add(section, "p",
            fmt::format("{}{}; the shortest is {}", counted(cause.runs, "run", "runs"),
                        cause.verdict == Verdict::Fail ? "" : " with an unknown verdict",
                        cause.shortest));
        if (!cause.command.empty()) {
            add(add(section, "p"), "code", cause.command);
            add(section, "p", "The commands are for the folder " + folder_of_commands(), "minor");
        }
        if (cause.pages.empty() && !cause.page_command.empty()) {
            add(add(section, "p", "To see what happened: "), "code", cause.page_command);
            add(section, "p", "With --out DIR, this report links to such a page for each failure.",
                "minor");
        }
        if (cause.pages.empty()) return;
        const pugi::xml_node pages = add(section, "p", "What happened: ");
        for (const Overview::Link& page : cause.pages) link(add(pages, "a", page.words), page.path);
    }

    void add_results(pugi::xml_node body, const std::string& title) const {
        if (std::ranges::count(overview_.requirements, title, title_of) > 0) add(body, "h2", title);
        for (const Requirement& result : overview_.requirements) {
            if (title_of(result) != title) continue;
            const pugi::xml_node section = add(body, "section");
            const pugi::xml_node line = add(section, "p");
            add(line, "b", outcome_of(result), outcome_of(result));
            add(line, "span", label_of(result.file, result.scenario) + ": " + result.message);
            if (!result.command.empty()) add(add(section, "p"), "code", result.command);
            if (!result.page.empty())
                link(add(add(section, "p", "What happened: "), "a", "its worst run"), result.page);
        }
    }

    void add_scenarios(pugi::xml_node body) const {
        std::vector<const Overview::ScenarioRow*> rows;
        rows.reserve(overview_.scenarios.size());
        for (const Overview::ScenarioRow& row : overview_.scenarios) rows.push_back(&row);
        std::ranges::stable_sort(rows, {}, [](const Overview::ScenarioRow* row) {
            return std::tuple(row->counts.failed == 0, row->counts.unknown == 0, row->known == 0);
        });
        const bool has_blocks = !rows.empty() && !rows[0]->blocks.empty();
        add(body, "h2", "Scenarios");
        if (has_blocks) {
            const pugi::xml_node legend =
                add(body, "p",
                    "A block has the colour of its worst seed; an underlined one leads to a page.",
                    "minor");
            for (const char* colour : {"pass", "fail", "unknown", "known"}) {
                add(legend, "i", {}, colour);
                add(legend, "span", colour);
            }
        }
        const pugi::xml_node table = add(body, "table");
        const pugi::xml_node head = add(add(table, "thead"), "tr");
        for (const char* word : {"scenario", "runs", "seeds"}) add(head, "th", word);
        for (const Overview::ScenarioRow* row : rows) add_scenario(add(table, "tbody"), *row);
    }

    void add_scenario(pugi::xml_node lines, const Overview::ScenarioRow& row) const {
        const pugi::xml_node line = add(lines, "tr");
        const pugi::xml_node name = add(line, "td", label_of(row.file, row.scenario));
        if (stories_.contains(row.file)) add(name, "p", stories_.at(row.file), "minor");
        add(line, "td", counts_in_words(row.counts, row.known));
        const pugi::xml_node cell = add(line, "td");
        const pugi::xml_node seeds = row.blocks.empty() ? cell : add(cell, "div", {}, "seeds");
        for (const Overview::Block& block : row.blocks) {
            const VerdictCounts& counts = block.counts;
            const uint64_t runs = counts.passed + counts.failed + counts.unknown;
            pugi::xml_node mark =
                add(seeds, block.page.empty() ? "span" : "a", {}, colour_of(counts, block.known));
            mark.append_attribute("style") = fmt::format("flex:{}", runs).c_str();
            mark.append_attribute("title") = fmt::format("{} {}: {}", runs == 1 ? "seed" : "seeds",
                                                         SeedSet(block.first, block.last).text(),
                                                         counts_in_words(counts, block.known))
                                                 .c_str();
            if (!block.page.empty()) link(mark, block.page);
        }
        if (!row.evidence.empty()) {
            pugi::xml_node whole = add(add(lines, "tr"), "td");
            whole.append_attribute("colspan") = 3;
            const pugi::xml_node table = add(whole, "table", {}, "evidence");
            for (const EvidenceRow& check : row.evidence) {
                const pugi::xml_node cells = add(table, "tr");
                for (const std::string& words : {check.place, check.asks, check.seen})
                    add(cells, "td", words);
            }
        }
        for (const FailedSeeds& failed : row.failed) {
            const pugi::xml_node words = add(cell, "p", {}, "minor");
            const auto number = numbers_.find({failed.verdict, failed.cause});
            if (number != numbers_.end()) {
                add(words, "a", fmt::format("cause {}", number->second)).append_attribute("href") =
                    fmt::format("#cause-{}", number->second).c_str();
            }
            add(words, "span", " " + words_of(failed));
        }
    }

    const Overview& overview_;
    const Stories& stories_;
    const std::filesystem::path folder_;
    std::map<std::pair<Verdict, std::string>, std::size_t> numbers_;  // of the causes
};

}  // namespace

void write_overview_page(std::ostream& out, const Overview& overview, const std::string& file,
                         const Stories& stories) {
    OverviewPage(overview, file, stories).write(out);
}

}  // namespace wavetank
