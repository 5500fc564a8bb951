// Reads the catalogue's list page by page.
#include "tools/applications/files/chunks/chunk_list.h"

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

template <class Ask>
std::optional<std::vector<ListedChunk>> list_by(const Ask& ask) {
    std::vector<ListedChunk> chunks;
    for (std::string last;;) {
        const std::optional<std::string> lines = ask("chunks " + last);
        if (!lines) return std::nullopt;
        if (lines->empty()) return chunks;
        for (const std::string& line : split(*lines, '\n')) {
            last = line.substr(0, line.find(' '));
            chunks.push_back({.name = last, .stored = last == line});
        }
    }
}

}  // namespace

std::optional<std::vector<ListedChunk>> list_chunks(ClientSession& session) {
    return list_by([&](const std::string& question) { return session.call(true, question); });
}

std::vector<ListedChunk> list_chunks(const Machine& catalogue) {
    return *list_by([&](const std::string& question) { return catalogue.query(question); });
}

}  // namespace wavetank
