// The data are packed, because the words of all events are long and alike.
#include "reports/page/page.h"

#include <fmt/format.h>
#include <google/protobuf/io/gzip_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <openssl/evp.h>

#include <algorithm>
#include <cstring>

#include "core/base/check.h"
#include "reports/page/data.h"
#include "reports/page/template.h"

namespace wavetank {
namespace {

std::string gzipped(std::string_view text) {
    std::string out;
    google::protobuf::io::StringOutputStream file(&out);
    google::protobuf::io::GzipOutputStream packer(&file);
    void* room = nullptr;
    for (int size = 0; !text.empty() && packer.Next(&room, &size);) {
        const std::size_t part = std::min(text.size(), static_cast<std::size_t>(size));
        std::memcpy(room, text.data(), part);
        packer.BackUp(size - static_cast<int>(part));
        text.remove_prefix(part);
    }
    CHECK(packer.Close());
    return out;
}

std::string base64(const std::string& bytes) {
    std::string out(bytes.size() / 3 * 4 + 5, '\0');  // the last byte is a zero
    const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                     reinterpret_cast<const unsigned char*>(bytes.data()),
                                     static_cast<int>(bytes.size()));
    out.resize(static_cast<std::size_t>(size));
    return out;
}

// A frame has its page as base64, and gets it as a file of its own, so that links inside it work.
constexpr const char* kSideBySide = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Wavetank: two runs</title>
<meta name="color-scheme" content="light dark">
<style>
body {{ margin: 0; height: 100vh; display: grid; grid-template: auto 1fr / 1fr 1fr; font: 14px system-ui; }}
h1 {{ font-size: 14px; margin: 6px 16px; }}
iframe {{ border: 0; border-top: 1px solid #8888; width: 100%; height: 100%; }}
iframe + iframe {{ box-shadow: -1px 0 #8888; }}
</style>
<h1>Old program</h1><h1>New program</h1>
<iframe title="old" data-page="{}"></iframe><iframe title="new" data-page="{}"></iframe>
<script>
for (const frame of document.querySelectorAll('iframe')) {{
  const bytes = Uint8Array.from(atob(frame.dataset.page), (c) => c.charCodeAt(0));
  frame.src = URL.createObjectURL(new Blob([bytes], {{ type: 'text/html' }})) + '#event={}';
}}
</script>
</html>
)";

}  // namespace

std::string pages_side_by_side(const std::string& old_page, const std::string& new_page,
                               uint64_t event) {
    return fmt::format(kSideBySide, base64(old_page), base64(new_page), event);
}

std::string page_of(const Session& session, const RunEntry& entry, const Recording& recording,
                    const std::vector<StoryStep>& steps, const std::vector<Operation>& history) {
    const std::string data =
        base64(gzipped(data_of_page(session, entry, recording, steps, history)));
    std::string page(kPageTemplate);
    const std::size_t place = page.find(kPlaceOfData);
    CHECK(place != std::string::npos);
    return page.replace(place, kPlaceOfData.size(), data);
}

}  // namespace wavetank
