// The program of the file store.
#include <wavetank/application.h>

#include "tools/applications/files/catalogue.h"
#include "tools/applications/files/commands.h"

int main(int count, char** words) {
    return wavetank::main<wavetank::Catalogue>(
        count, words,
        {&wavetank::kPutCommand, &wavetank::kGetCommand, &wavetank::kListCommand,
         &wavetank::kRemoveCommand, &wavetank::kStatusCommand, &wavetank::kServeFilesCommand,
         &wavetank::kBackupFilesCommand, &wavetank::kRestoreFilesCommand,
         &wavetank::kRecoverFilesCommand});
}
