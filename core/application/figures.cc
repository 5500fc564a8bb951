// Encodes and decodes the figures.
#include "core/application/figures.h"

#include "core/base/bytes.h"

namespace wavetank {

std::string encode_figures(const std::vector<ApplicationFigure>& figures) {
    Encoder out;
    for (const ApplicationFigure& figure : figures) {
        out.u8(1).bytes(figure.name).bytes(figure.help).u64(figure.value);
        out.u8(figure.only_grows ? 1 : 0).u32(static_cast<uint32_t>(figure.labels.size()));
        for (const auto& [name, value] : figure.labels) out.bytes(name).bytes(value);
    }
    return out.u8(0).take();
}

std::optional<std::vector<ApplicationFigure>> decode_figures(std::string_view bytes) {
    Decoder in(bytes);
    std::vector<ApplicationFigure> figures;
    while (in.u8() == 1) {
        ApplicationFigure& figure = figures.emplace_back();
        figure.name = in.bytes();
        figure.help = in.bytes();
        figure.value = in.u64();
        figure.only_grows = in.u8() != 0;
        for (uint32_t labels = in.u32(); labels > 0 && in.ok(); --labels) {
            const std::string_view name = in.bytes();
            figure.labels.emplace_back(name, in.bytes());
        }
    }
    if (!in.finished()) return std::nullopt;
    return figures;
}

}  // namespace wavetank
