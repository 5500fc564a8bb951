#include "core/storage/store_start.h"

namespace wavetank {

SqliteStorage::Setup setup_for(StoreStart start, SqliteStorage::Setup setup) {
    if (start == StoreStart::Join) {
        setup.configuration = Configuration();
    } else if (start == StoreStart::Create) {
        setup.opening = SqliteStorage::Opening::OnlyNew;
        setup.unproven = true;
    } else {
        setup.opening = SqliteStorage::Opening::OnlyOld;
    }
    return setup;
}

}  // namespace wavetank
