// The program of the stack.
#include "tools/applications/stack/stack.h"

#include <wavetank/application.h>

int main(int count, char** words) {
    return wavetank::main<wavetank::Stack>(count, words);
}
