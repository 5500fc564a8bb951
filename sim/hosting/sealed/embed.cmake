# Writes the C++ file TO, which defines `guest_program` of guest_process.h with the bytes of the file FROM.
file(READ ${FROM} bytes HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
file(WRITE ${TO} "#include <span>
namespace wavetank::sealed {
std::span<const unsigned char> guest_program() {
    static constexpr unsigned char kBytes[] = {${bytes}};
    return kBytes;
}
}
")
