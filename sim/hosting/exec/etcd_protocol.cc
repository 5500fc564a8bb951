// The JSON gateway of etcd 3.4 and later. It has keys and values in Base64, and leaves out each
// field that has its default.
#include <openssl/evp.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/hosting/exec/http_message.h"

namespace wavetank {
namespace {

std::string base64_of(wt_bytes bytes) {
    std::vector<unsigned char> text((bytes.size + 2) / 3 * 4 + 1);
    const int size = EVP_EncodeBlock(text.data(), static_cast<const unsigned char*>(bytes.data),
                                     static_cast<int>(bytes.size));
    return {text.begin(), text.begin() + size};
}

std::optional<std::string> bytes_of_base64(const std::string& text) {
    std::vector<unsigned char> bytes(text.size());
    const auto size =
        EVP_DecodeBlock(bytes.data(), reinterpret_cast<const unsigned char*>(text.data()),
                        static_cast<int>(text.size())) -
        std::ranges::count(text, '=');
    if (size < 0) return std::nullopt;
    return std::string(bytes.begin(), bytes.begin() + size);
}

std::optional<ServerAnswer> answer_to_range(const nlohmann::json& answer) {
    if (!answer.contains("kvs")) return ServerAnswer{ServerAnswer::Kind::Absent};
    const nlohmann::json& pairs = answer["kvs"];
    if (!pairs.is_array() || pairs.size() != 1 || !pairs[0].is_object()) return std::nullopt;
    const nlohmann::json text = pairs[0].value("value", nlohmann::json(""));
    const auto value = text.is_string() ? bytes_of_base64(text.get<std::string>()) : std::nullopt;
    if (!value) return std::nullopt;
    return ServerAnswer{ServerAnswer::Kind::Done, *value};
}

class EtcdProtocol final : public HttpProtocol {
    static Request post(const char* target, const nlohmann::json& body) {
        return {"POST", target, body.dump(), {"Content-Type: application/json"}};
    }

    Request request_for(const wt_operation& operation) const override {
        using nlohmann::json;
        const std::string key = base64_of(operation.key);
        if (operation.kind == WT_READ) return post("/v3/kv/range", json{{"key", key}});
        const json put = {{"key", key}, {"value", base64_of(operation.value)}};
        if (operation.kind == WT_WRITE) return post("/v3/kv/put", put);
        const json compare = {
            {"key", key}, {"target", "VALUE"}, {"value", base64_of(operation.expected)}};
        const json transaction = {{"compare", json::array({compare})},
                                  {"success", json::array({json{{"request_put", put}}})}};
        return post("/v3/kv/txn", transaction);
    }

    std::optional<ServerAnswer> answer_in(int kind, unsigned status,
                                          std::string_view body) const override {
        using Kind = ServerAnswer::Kind;
        const auto answer = nlohmann::json::parse(body, nullptr, /*allow_exceptions=*/false);
        if (!answer.is_object()) return std::nullopt;
        // Even after "no leader", a write may have been proposed.
        if (status != 200 && answer.contains("code")) return ServerAnswer{Kind::Unknown};
        if (status != 200 || !answer.contains("header")) return std::nullopt;
        if (kind == WT_READ) return answer_to_range(answer);
        const bool is_done =
            kind == WT_WRITE || answer.value("succeeded", nlohmann::json()) == true;
        return ServerAnswer{is_done ? Kind::Done : Kind::Absent};
    }
};

}  // namespace

std::unique_ptr<ClientProtocol> etcd_protocol() {
    return std::make_unique<EtcdProtocol>();
}

}  // namespace wavetank
