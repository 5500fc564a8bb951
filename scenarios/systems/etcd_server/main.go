// etcd's server 3.4 (Debian: golang-etcd-server-dev) under Wavetank, unchanged: its Raft, its log (wal), its snapshots,
// its transport (rafthttp) and its store (mvcc on bbolt). This file does what etcd's package embed and an operator do.
// Clients call the server's methods, as its gRPC handlers would.
package main

import (
	"context"
	"fmt"
	"math/rand"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"time"
	"wavetank"

	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/etcd/etcdserver"
	"go.etcd.io/etcd/etcdserver/api/etcdhttp"
	"go.etcd.io/etcd/etcdserver/api/membership"
	"go.etcd.io/etcd/etcdserver/api/rafthttp"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
	"go.etcd.io/etcd/pkg/types"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/wal"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

// Set when this is built. With "ext4", any sync stores all names. "off" adds etcd's --unsafe-no-fsync, so that crashes
// lose data.
var syncing string

// etcd's default. The kit scales time to it, so etcd's fixed timeouts keep their proportions.
const electionTimeout = time.Second

type server struct {
	host *wavetank.Host
	etcd *etcdserver.EtcdServer // nil while it starts, and when it has left the cluster
	view
}

// What `etcdctl member list` would tell the operator.
var newestMembers members //wavetank:shared

// The servers that have ever saved a term in this run.
var hasSaved map[int]bool //wavetank:shared

const serversMax = 64

// The tests of etcd run several servers in one process, too.
//
//wavetank:shares go.etcd.io
//wavetank:shares github.com

func init() {
	wavetank.Start = start
	wavetank.BeginRun = beginRun
	wavetank.ElectionTimeoutMin = electionTimeout
	wavetank.ReplacesUselessLeaders, wavetank.CompletesOrders = true, true
	wavetank.JudgeDuringSyncs, wavetank.ExactFolderSyncs = true, syncing == ""
	wavetank.HoldUpPackages = []string{"go.etcd.io/etcd"}
	wavetank.NoOldIDs = true // etcd remembers a removed member for ever
	globalRand.rand = rand.New(wavetank.Random{})
	runtime.Gosched() // a global logger of etcd starts a ticker, which must not belong to the first run
}

// etcd looks at the clock when it first makes a histogram with labels, and when it first logs the cluster's version.
// Each run must do that anew, or a seed would not repeat in one process.
func beginRun() {
	newestMembers, hasSaved, wal.SegmentSizeBytes, clusterVersion = members{}, map[int]bool{}, 0, nil
	for _, metric := range *field[map[uint64]prometheus.Collector](prometheus.DefaultRegisterer, "collectorsByID") {
		if histograms, ok := metric.(*prometheus.HistogramVec); ok {
			histograms.Reset()
		}
	}
}

func main() {}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func oneOf[T any](values ...T) T { return values[rand.Intn(len(values))] }

func nameOf(id int) string { return fmt.Sprint("server", id) }

func urlsOf(id int) types.URLs {
	return must(types.NewURLs([]string{fmt.Sprintf("http://10.0.0.%d:2380", id)}))
}

func memberOf(id int) *membership.Member {
	return membership.NewMember(nameOf(id), urlsOf(id), "", nil)
}

// Wavetank's ids, by those of etcd.
var idOf = func() map[uint64]int {
	ids := map[uint64]int{}
	for id := 1; id <= serversMax; id++ {
		ids[uint64(memberOf(id).ID)] = id
	}
	return ids
}()

func start(host *wavetank.Host) wavetank.Server {
	s := &server{host: host}
	if wal.SegmentSizeBytes == 0 { // a global setting; with small files, etcd often begins and purges one
		wal.SegmentSizeBytes = oneOf[int64](64_000_000, 64_000_000, 200_000, 8_000)
	}
	go s.run() // a first start asks the other servers
	return s
}

// None of the drawn settings must be equal on all servers.
func (s *server) settings() etcdserver.ServerConfig {
	ticks := 1 + int(s.host.ElectionTimeoutMin/s.host.HeartbeatInterval)
	log := zapcore.NewCore(zapcore.NewConsoleEncoder(zapcore.EncoderConfig{
		MessageKey: "message", EncodeDuration: zapcore.StringDurationEncoder, EncodeTime: zapcore.EpochTimeEncoder,
	}), os.Stderr, zap.InfoLevel)
	return etcdserver.ServerConfig{
		Name: nameOf(s.host.ID), DataDir: "/data/etcd", PeerURLs: urlsOf(s.host.ID), ClientURLs: urlsOf(s.host.ID),
		NewCluster: s.host.ID <= s.host.Servers, Logger: zap.New(log), LoggerCore: log, LoggerWriteSyncer: os.Stderr,
		ElectionTicks: ticks, TickMs: uint((int(electionTimeout.Milliseconds()) + ticks - 1) / ticks),
		SnapshotCount: s.host.SnapshotEntries, UnsafeNoFsync: syncing == "off",
		MaxRequestBytes: 1536 << 10, MaxSnapFiles: 5, MaxWALFiles: 5, WarningApplyDuration: time.Minute,

		PreVote:                    oneOf(true, true, false),
		InitialElectionTickAdvance: oneOf(true, false),
		SnapshotCatchUpEntries:     oneOf[uint64](1, 2, 10, 5000),
		BackendBatchLimit:          oneOf(0, 0, 1, 10),
		BackendBatchInterval:       oneOf(0, electionTimeout, 10*electionTimeout),
	}
}

// A new server can start only when it has been added, and when the member that it asks knows that.
func (s *server) newEtcd(config etcdserver.ServerConfig) *etcdserver.EtcdServer {
	for ; ; time.Sleep(electionTimeout / 4) {
		joins, first := !config.NewCluster && !wal.Exist(config.WALDir()), types.URLsMap{}
		for id := 1; id <= serversMax; id++ {
			if joins && newestMembers.all[id] || !joins && id <= s.host.Servers {
				first[nameOf(id)] = urlsOf(id)
			}
		}
		if joins && first[config.Name] == nil {
			continue
		}
		config.InitialPeerURLsMap = first
		etcd, err := etcdserver.NewServer(config)
		if err == nil || !joins {
			return must(etcd, err)
		}
		s.host.Log("cannot join yet: " + err.Error())
	}
}

func (s *server) run() {
	config := s.settings()
	// After a crash in its first start, etcd may find a log without members. The operator then begins anew.
	if !hasSaved[s.host.ID] && wal.Exist(config.WALDir()) {
		must(0, os.RemoveAll(config.DataDir))
	}
	etcd := s.newEtcd(config)
	s.follow(etcd, s.host)
	etcd.Start()
	s.etcd = etcd
	peers := must(rafthttp.NewListener(config.PeerURLs[0], &config.PeerTLSInfo))
	go http.Serve(peers, etcdhttp.NewPeerHandler(config.Logger, etcd))
	<-etcd.StopNotify() // it was removed
	s.etcd = nil
	peers.Close()
}

// ---- What Wavetank calls ----

func (s *server) Receive(int, []byte) {}

// Any server that knows a leader serves clients.
func (s *server) Operate(request uint64, operation wavetank.Operation) {
	if s.etcd == nil || s.etcd.Lead() == raft.None {
		s.host.Refuse(request, 0)
		return
	}
	value, ok, err := carryOut(s.etcd, operation)
	if err == nil {
		s.host.Answer(request, value, ok)
	} else if operation.Kind == wavetank.Read || wasNotProposed(err) {
		s.host.Refuse(request, 0)
	}
}

func wasNotProposed(err error) bool {
	return err == raft.ErrProposalDropped || err == etcdserver.ErrTooManyRequests || err == etcdserver.ErrRequestTooLarge
}

func carryOut(etcd *etcdserver.EtcdServer, operation wavetank.Operation) (value []byte, ok bool, err error) {
	put := &pb.PutRequest{Key: operation.Key, Value: operation.Value}
	switch operation.Kind {
	case wavetank.Read:
		found, err := etcd.Range(context.Background(), &pb.RangeRequest{Key: operation.Key})
		if len(found.GetKvs()) == 0 {
			return nil, false, err
		}
		return found.Kvs[0].Value, true, err
	case wavetank.Write:
		_, err = etcd.Put(context.Background(), put)
		return nil, true, err
	}
	result, err := etcd.Txn(context.Background(), &pb.TxnRequest{
		Compare: []*pb.Compare{{
			Key: operation.Key, Target: pb.Compare_VALUE, TargetUnion: &pb.Compare_Value{Value: operation.Expected},
		}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: put}}},
	})
	return nil, result.GetSucceeded(), err
}

// etcd has no request for a snapshot. A leader that leaves only one voter may end before that one knows of it.
func (s *server) Order(request uint64, order wavetank.Order, who int) {
	etcd := s.etcd
	leavesOne := etcd != nil && order == wavetank.Remove && who == s.host.ID && len(s.changes[0].voters) == 2
	if etcd == nil || etcd.Leader() != etcd.ID() || order == wavetank.TakeSnapshot || leavesOne {
		s.host.Refuse(request, 0)
		return
	}
	inTime, cancel := context.WithTimeout(context.Background(), 10*electionTimeout)
	defer cancel()
	var err error
	switch member := memberOf(who); order {
	case wavetank.Transfer:
		err = etcd.MoveLeader(inTime, etcd.Lead(), uint64(member.ID))
	case wavetank.Add:
		err = s.add(inTime, etcd, *member)
	case wavetank.Remove:
		_, err = etcd.RemoveMember(inTime, uint64(member.ID))
	}
	if err == nil {
		s.host.Reply(request, nil)
	} else if inTime.Err() == nil && err != etcdserver.ErrStopped {
		s.host.Refuse(request, 0)
	}
}

// A server joins as a learner, as etcd's manual advises. A new voter counts at once, but may be unable to start until
// the cluster has a leader. etcd allows only one learner, and an earlier order may have left one.
func (s *server) add(inTime context.Context, etcd *etcdserver.EtcdServer, member membership.Member) error {
	member.IsLearner = true
	voters, term := s.changes[0].voters, s.saved.Term
	_, err := etcd.AddMember(inTime, member)
	if err == membership.ErrTooManyLearners {
		// With this check, etcd adds a voter only while all others are connected.
		member.IsLearner, etcd.Cfg.StrictReconfigCheck = false, true
		defer func() { etcd.Cfg.StrictReconfigCheck = false }()
		_, err = etcd.AddMember(inTime, member)
		return err
	}
	if err == nil || err == membership.ErrIDExists {
		err = etcdserver.ErrLearnerNotReady
	}
	// The operator has chosen this change for the voters that it saw.
	for err == etcdserver.ErrLearnerNotReady && inTime.Err() == nil && s.saved.Term == term &&
		reflect.DeepEqual(voters, s.changes[0].voters) {
		_, err = etcd.PromoteMember(inTime, uint64(member.ID))
		time.Sleep(electionTimeout / 10)
	}
	return err
}
