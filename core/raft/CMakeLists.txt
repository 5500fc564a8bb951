wavetank_layer(NAME core/raft
    SOURCES election.cc entry.cc follower.cc fork.cc invariants.cc lease.cc log.cc no_vote.cc
            membership.cc messages.cc deferred_messages.cc options.cc proposals.cc raft.cc read_index.cc reasons.cc replication.cc
            slack.cc snapshot.cc transfer.cc writes.cc
    DEPS core/base core/quorum)

# Stories: one test for each file in test/stories. A new story relinks the program, so that it is
# found.
file(GLOB story_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test/story/*.cc)
file(GLOB stories CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test/stories/*.txt)
if(wavetank_IS_TOP_LEVEL)
    wavetank_test(core_raft_story_test wavetank_core_raft "${story_sources}" core/config)
    set_target_properties(core_raft_story_test PROPERTIES LINK_DEPENDS "${stories}")
    list(FILTER story_sources INCLUDE REGEX "/commands_[a-z]+\\.cc$")  # they use the same private names
    set_source_files_properties(${story_sources} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()
