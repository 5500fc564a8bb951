// Reads the catalogue's list page by page.
#include "tools/applications/files/chunks/chunk_list.h"

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {

std::optional<std::vector<ListedChunk>> list_chunks(ClientSession& session) {
    std::vector<ListedChunk> chunks;
    for (std::string last;;) {
        const std::optional<std::string> lines = session.call(true, "chunks " + last);
        if (!lines) return std::nullopt;
        if (lines->empty()) return chunks;
        for (const std::string& line : split(*lines, '\n')) {
            last = line.substr(0, line.find(' '));
            chunks.push_back({.name = last, .stored = last == line});
        }
    }
}

}  // namespace wavetank
