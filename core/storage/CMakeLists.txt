wavetank_layer(NAME core/storage
    SOURCES entry_run.cc gathering_vfs.cc inspection.cc log_batch.cc log_file_storage.cc log_files.cc
        log_recovery.cc run_table.cc running_log.cc snapshot_pieces.cc sqlite.cc
        sqlite_storage.cc storage_changes.cc storage_reader.cc storage_recovery.cc storage_schema.cc
        storage_writer.cc stored_state.cc system_directory.cc version_1.cc version_1_rows.cc wal_audit.cc
    DEPS core/base core/quorum core/raft
    LIBS fmt::fmt SQLite::SQLite3
    TEST_DEPS sim/storage)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
