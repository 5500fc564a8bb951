// A libFuzzer target for the journal of the kit. The input is a list of steps of two bytes. They
// append records, write frames, and damage the file. The reader must refuse the file, or return a
// prefix of the records. Without damage it must return all of them.
#include <wavetank/kit/journal.h>

#include <memory>
#include <string>
#include <vector>

namespace {

using Journal = std::unique_ptr<wt_journal, decltype(&wt_journal_close)>;

void require(bool holds, const char* otherwise) {
    wt_kit_require(holds ? 1 : 0, otherwise);
}

Journal empty_journal() {
    return {static_cast<wt_journal*>(wt_kit_zeros(sizeof(wt_journal))), wt_journal_close};
}

void check_file(const std::string& file, wt_bytes records, bool is_damaged) {
    wt_host host = {.log = [](wt_host*, const char*) {}};
    const Journal reader = empty_journal();
    reader->host = &host;
    wt_put_raw(&reader->file, "fuzz", sizeof "fuzz");
    // This copy has no spare room, so the sanitizer notices a read beyond its end.
    const std::vector<char> exact(file.begin(), file.end());
    if (wt_kit_read_frames(reader.get(), wt_of(exact.data(), exact.size())) == 0) {
        require(is_damaged, "an intact file is refused");
        return;
    }
    for (wt_bytes found; wt_journal_read(reader.get(), &found) != 0;) {
        const wt_bytes written = wt_take_bytes(&records);
        require(found.size == written.size, "a record has another size");
        require(memcmp(found.data, written.data, found.size) == 0, "a record has changed");
    }
    if (!is_damaged) require(records.size == 0, "records are lost");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const Journal writer = empty_journal();
    std::string file;
    std::string records;
    bool is_damaged = false;
    for (std::size_t at = 0; at + 2 <= size; at += 2) {
        const auto letter = static_cast<char>(data[at]);
        const std::size_t number = data[at + 1];
        if (letter == 'a') {
            wt_journal_append(writer.get(), wt_of(data + at, number % (size - at)));
        } else if (letter == 'w' && writer->waiting.size > 0) {
            const std::size_t begin = writer->unsure.size;
            records.append(writer->waiting.data, writer->waiting.size);
            wt_kit_make_frame(writer.get());
            file.append(writer->unsure.data + begin, writer->unsure.size - begin);
            if (number % 2 == 1) wt_kit_end_sync(writer.get(), 0);
        } else if (number < file.size()) {
            file[file.size() - 1 - number] = letter;
            if (letter == 't') file.resize(file.size() - 1 - number);
            is_damaged = true;
        }
    }
    check_file(file, wt_of(records.data(), records.size()), is_damaged);
    return 0;
}
