wavetank_layer(NAME core/storage
    SOURCES entry_run.cc inspection.cc log_batch.cc log_file_storage.cc log_files.cc log_recovery.cc
            run_table.cc running_log.cc snapshot_pieces.cc sqlite_storage.cc storage_changes.cc
            storage_reader.cc storage_recovery.cc storage_schema.cc storage_writer.cc store_start.cc stored_state.cc
            wal_audit.cc conversion/version_1.cc conversion/version_1_rows.cc files/system_directory.cc
            files/lost_files.cc sqlite/gathering_vfs.cc sqlite/sqlite.cc
    DEPS core/base core/process core/quorum core/raft
    LIBS fmt::fmt SQLite3::SQLite3
    TEST_DEPS sim/storage)
if(WAVETANK_FUZZ)
    add_subdirectory(fuzz)
endif()
