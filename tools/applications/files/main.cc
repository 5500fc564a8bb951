// The program of the file store.
#include <wavetank/application.h>

#include "tools/applications/files/catalogue.h"
#include "tools/applications/files/commands.h"

int main(int count, char** words) {
    return wavetank::main<wavetank::Catalogue>(
        count, words,
        {wavetank::subcommand_of<wavetank::kPutCommand>(),
         wavetank::subcommand_of<wavetank::kGetCommand>(),
         wavetank::subcommand_of<wavetank::kListCommand>(),
         wavetank::subcommand_of<wavetank::kRemoveCommand>(),
         wavetank::subcommand_of<wavetank::kStatusCommand>(),
         wavetank::subcommand_of<wavetank::kServeFilesCommand>(),
         wavetank::subcommand_of<wavetank::kBackupFilesCommand>(),
         wavetank::subcommand_of<wavetank::kRestoreFilesCommand>(),
         wavetank::subcommand_of<wavetank::kRecoverFilesCommand>()});
}
