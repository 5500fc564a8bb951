// Prints a line for each source of random numbers that a node may use.
#include <fcntl.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <random>

int main() {
    uint64_t number = 0;
    constexpr ssize_t size = sizeof number;
    const auto show = [&](const char* source, bool works) {
        std::cout << source << ' ' << (works ? number : 0) << '\n';
        number = 0;
    };
    show("getrandom", getrandom(&number, size, 0) == size);
    show("syscall", syscall(SYS_getrandom, &number, size, 0) == size);
    show("getentropy", getentropy(&number, size) == 0);
    show("open", read(open("/dev/urandom", O_RDONLY), &number, size) == size);
    show("fopen", std::fread(&number, size, 1, std::fopen("/dev/urandom", "rb")) == 1);
    std::ifstream stream("/dev/urandom");
    show("ifstream", stream.read(reinterpret_cast<char*>(&number), size).good());
    number = std::random_device()();
    show("random_device", true);
}
