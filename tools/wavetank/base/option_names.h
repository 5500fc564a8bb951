// All options of the commands. A command has those that its table lists (command_table.h), and the
// table says what they mean there. One purpose has one name.
#pragma once

#include <utility>

#include "tools/wavetank/base/option.h"

namespace wavetank::option {

inline constexpr FlagOption kAdopt{"adopt"};
inline constexpr TextOption kAdvertise{"advertise"};
inline constexpr TextOption kAnnounce{"announce"};
inline constexpr TextOption kAs{"as"};
inline constexpr TextOption kAsClient{"as-client"};
inline constexpr TextOption kBuild{"build"};
inline constexpr FlagOption kByServers{"by-servers"};
inline constexpr TextOption kCalibration{"calibration"};
inline constexpr NumberOption kCauses{"causes", {.min = 1}};
inline constexpr FlagOption kCheckDeterminism{"check-determinism"};
inline constexpr TextOption kChunksListen{"chunks-listen"};
inline constexpr TextOption kClockError{"clock-error"};
inline constexpr TextOption kCluster{"cluster"};
inline constexpr TextOption kCompare{"compare"};
inline constexpr TextOption kCompareEventDigests{"compare-event-digests"};
inline constexpr NumberOption kConcurrency{"concurrency"};
inline constexpr TextOption kConcurrencyList{"concurrency"};
inline constexpr FlagOption kCoverage{"coverage"};
inline constexpr FlagOption kCreate{"create"};
inline constexpr FlagOption kCuttable{"cuttable"};
inline constexpr FlagOption kDebugger{"debugger"};
inline constexpr TextOption kDelay{"delay"};
inline constexpr FlagOption kDetails{"details"};
inline constexpr TextOption kDigest{"digest"};
inline constexpr TextOption kDigests{"digests"};
inline constexpr TextOption kDir{"dir"};
inline constexpr FlagOption kDisasters{"disasters"};
inline constexpr FlagOption kDryRun{"dry-run"};
inline constexpr TimeOption kDuration{"duration"};
inline constexpr NumberOption kEffort{"effort", {.min = 1}};
inline constexpr FlagOption kEndAtKnown{"end-at-known"};
inline constexpr TextOption kEntries{"entries"};
inline constexpr ListOption kExclude{"exclude"};
inline constexpr TextOption kFailedCas{"failed-cas"};
inline constexpr ListOption kFigure{"figure"};
inline constexpr ListOption kFilter{"filter"};
inline constexpr TextOption kFormat{"format"};
inline constexpr TextOption kFrom{"from"};
inline constexpr FlagOption kGuided{"guided"};
inline constexpr TextOption kHostDir{"host-dir"};
inline constexpr TextOption kHosts{"hosts"};
inline constexpr TextOption kHow{"how"};
inline constexpr TextOption kHtml{"html"};
inline constexpr TextOption kHttpListen{"http-listen"};
inline constexpr NumberOption kId{"id", {1, UINT32_MAX}};
inline constexpr TextOption kInitial{"initial"};
inline constexpr FlagOption kInsecure{"insecure"};
inline constexpr NumberOption kJobs{"jobs", {1, 1024}};
inline constexpr FlagOption kJoin{"join"};
inline constexpr TextOption kJson{"json"};
inline constexpr TextOption kJunit{"junit"};
inline constexpr TextOption kJunitFlavor{"junit-flavor"};
inline constexpr TextOption kKeep{"keep"};
inline constexpr TextOption kKind{"kind"};
inline constexpr ListOption kKnownFailure{"known-failure"};
inline constexpr TextOption kLanguage{"language"};
inline constexpr ListOption kLimit{"limit"};
inline constexpr TextOption kListen{"listen"};
inline constexpr FlagOption kLogInDatabase{"log-in-database"};
inline constexpr TextOption kLossMax{"loss-max"};
inline constexpr FlagOption kMatrix{"matrix"};
inline constexpr NumberOption kMaxClients{"max-clients"};
inline constexpr NumberOption kMaxJobSize{"max-job-size"};
inline constexpr TextOption kMerge{"merge"};
inline constexpr ListOption kMergeAll{"merge"};
inline constexpr TextOption kMessageCounts{"messages"};
inline constexpr NumberOption kMessages{"messages"};
inline constexpr TextOption kModel{"model"};
inline constexpr FlagOption kNamespaces{"namespaces"};
inline constexpr TextOption kNarrate{"narrate", Option::Kind::OptionalText};
inline constexpr TextOption kNilReads{"nil-reads"};
inline constexpr FlagOption kNoConformance{"no-conformance"};
inline constexpr FlagOption kNoCore{"no-core"};
inline constexpr TextOption kOld{"old"};
inline constexpr FlagOption kOneWay{"one-way"};
inline constexpr ListOption kOnly{"only"};
inline constexpr TextOption kOrder{"order"};
inline constexpr TextOption kOut{"out"};
inline constexpr NumberOption kPageBytes{"page-bytes", {512, 65'536}, Option::Kind::Size};
inline constexpr NumberOption kPayload{"payload", {}, Option::Kind::Size};
inline constexpr TextOption kPayloadList{"payload"};
inline constexpr TextOption kPlan{"plan"};
inline constexpr TextOption kPlot{"plot"};
inline constexpr NumberOption kPort{"port", {1, UINT16_MAX}};
inline constexpr FlagOption kPredict{"predict"};
inline constexpr FlagOption kPrintScenario{"print-scenario"};
inline constexpr TextOption kProgram{"program"};
inline constexpr FlagOption kQuiet{"quiet"};
inline constexpr TextOption kRate{"rate"};
inline constexpr TextOption kReads{"reads"};
inline constexpr FlagOption kReal{"real"};
inline constexpr TextOption kRecord{"record"};
inline constexpr FlagOption kRecorded{"recorded"};
inline constexpr NumberOption kRecordLimit{"record-limit", {.min = 4096}, Option::Kind::Size};
inline constexpr NumberOption kRepeats{"repeats"};
inline constexpr TextOption kRequestId{"request-id"};
inline constexpr TextOption kRestore{"restore"};
inline constexpr TextOption kResults{"results"};
inline constexpr TextOption kRole{"role"};
inline constexpr NumberOption kRow{"row", {1, UINT32_MAX}};
inline constexpr NumberOption kSeed{"seed"};
inline constexpr TextOption kSeeds{"seeds"};
inline constexpr ListOption kServer{"server"};
inline constexpr TextOption kServerCounts{"servers"};
inline constexpr NumberOption kServers{"servers"};
inline constexpr ListOption kSet{"set"};
inline constexpr TextOption kShard{"shard"};
inline constexpr FlagOption kSkewClocks{"skew-clocks"};
inline constexpr FlagOption kSpread{"spread"};
inline constexpr FlagOption kStopOnFailure{"stop-on-failure"};
inline constexpr FlagOption kStrictKnown{"strict-known"};
inline constexpr FlagOption kStrictNotes{"strict-notes"};
inline constexpr FlagOption kStrictSkipped{"strict-skipped"};
inline constexpr FlagOption kSwarm{"swarm"};
inline constexpr TextOption kSystem{"system"};
inline constexpr ListOption kSystems{"system"};
inline constexpr TimeOption kTimeLimit{"time-limit"};
inline constexpr TimeOption kTimeout{"timeout"};
inline constexpr TextOption kTls{"tls"};
inline constexpr TextOption kTo{"to"};
inline constexpr TextOption kTrace{"trace"};
inline constexpr TextOption kUntil{"until"};
inline constexpr TextOption kUpgrade{"upgrade"};
inline constexpr TextOption kUser{"user"};
inline constexpr ListOption kVariant{"variant"};
inline constexpr ListOption kVary{"vary"};
inline constexpr FlagOption kVerbose{"verbose"};
inline constexpr TextOption kWarmupDuration{"warmup-duration"};
inline constexpr TextOption kWarmupMessages{"warmup-messages"};
inline constexpr TextOption kWhileLeading{"while-leading"};
inline constexpr TextOption kWriteEventDigests{"write-event-digests"};
inline constexpr FlagOption kYes{"yes"};

// These have a short form.
inline constexpr std::pair<char, const Option*> kLetters[] = {{'j', &kJobs}, {'k', &kFilter}};

}  // namespace wavetank::option
