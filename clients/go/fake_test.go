package ringhold

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/durationpb"

	"ringhold.io/ringhold/internal/api"
)

// A fake is two nodes in memory, a:1 and b:1, with one shard. tunnel:1 also leads to a:1.
type fake struct {
	api.UnimplementedKvServer
	servers   map[string]*grpc.Server
	listeners map[string]*bufconn.Listener
	dials     atomic.Int32
	client    *Client
	store     Store[string]

	forwarded, misrouted, batches, sharedRequests atomic.Int32
	streams                                       atomic.Int32
	busy                                          atomic.Bool
	logins                                        sync.Map // It has the addresses of the nodes that were sent a login.

	watchesSlowly bool // a watch sends one change a second

	// For negative controls.
	ignoresIdentities, ignoresPositions, ignoresRenewals, ignoresSnapshots, ignoresClusterIDs bool

	mutex     sync.Mutex
	clusters  map[string]string        // the cluster id of each node; an older node has none
	served    map[string]int           // how many requests each node has carried out
	delays    map[string]time.Duration // how long a new connection to each address takes
	faults    map[string][]fault
	entries   map[string]*api.Entry
	history   []*api.Change
	answers   map[string]any
	snapshots map[string]map[string]*api.Entry
	leaders   []string
	term      uint64
	leaseEnd  time.Time
	last      any // request
}

// A fault stands between the client and one call.
type fault func(ctx context.Context, apply func() error) error

func passes(_ context.Context, apply func() error) error { return apply() }

func losesAnswer(_ context.Context, apply func() error) error {
	return cmp.Or(apply(), status.Error(codes.Unavailable, "cut"))
}

func hangs(ctx context.Context, _ func() error) error {
	<-ctx.Done()
	return ctx.Err()
}

func isOverloaded(context.Context, func() error) error {
	return Must(status.Convert(no("OVERLOADED")).WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(time.Second)})).Err()
}

// isReset is what gRPC makes of a proxy's RST_STREAM with ENHANCE_YOUR_CALM.
func isReset(_ context.Context, apply func() error) error {
	return cmp.Or(apply(), status.Error(codes.ResourceExhausted, "calm down"))
}

func refuses(reason Reason) fault {
	return func(context.Context, func() error) error { return no(reason) }
}

func no(reason Reason) error { return noWith(reason, nil) }

func noWith(reason Reason, metadata map[string]string) error {
	return Must(status.New(codes.FailedPrecondition, "no").WithDetails(&errdetails.ErrorInfo{Domain: "ringhold.io", Reason: string(reason), Metadata: metadata})).Err()
}

func always(f fault) []fault { return slices.Repeat([]fault{f}, 1000) }

// onFake runs a test on a simulated clock, with a client that was told only of a:1.
func onFake(t *testing.T, name string, test func(*testing.T, context.Context, *fake)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			f := &fake{servers: map[string]*grpc.Server{}, faults: map[string][]fault{}, entries: map[string]*api.Entry{}, answers: map[string]any{}}
			f.snapshots = map[string]map[string]*api.Entry{}
			f.clusters, f.served, f.delays = map[string]string{"a:1": "ours", "b:1": "ours"}, map[string]int{}, map[string]time.Duration{}
			f.listeners = map[string]*bufconn.Listener{"a:1": bufconn.Listen(1 << 16), "b:1": bufconn.Listen(1 << 16)}
			for address, listener := range f.listeners {
				server := f.newNode(address)
				f.servers[address] = server
				go server.Serve(listener)
				defer server.Stop()
			}
			f.listeners["tunnel:1"] = f.listeners["a:1"]
			f.connect(t, Config{Endpoints: []string{"a:1"}})
			ctx, cancel := context.WithCancel(t.Context())
			defer time.AfterFunc(10*time.Minute, cancel).Stop()
			test(t, ctx, f)
		})
	})
}

func (f *fake) connect(t *testing.T, config Config) { f.connectOver(t, config, f.dial) }

func (f *fake) connectOver(t *testing.T, config Config, dial func(context.Context, string, string) (net.Conn, error)) {
	client := Must(config.connect(network{f.lookup, dial, func(string) bool { return false }}))
	t.Cleanup(func() { client.Close() })
	f.client, f.store = client, client.Keyspace("default").Prefix("p/").Strings()
}

func same(t *testing.T, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func is(t *testing.T, err error, targets ...error) {
	t.Helper()
	for _, target := range targets {
		if !errors.Is(err, target) {
			t.Errorf("got %v, want %v", err, target)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func (f *fake) plan(method string, faults ...fault) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.faults[method] = faults
}

func (f *fake) nextFault(method string) (next fault) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if len(f.faults[method]) == 0 {
		return passes
	}
	next, f.faults[method] = f.faults[method][0], f.faults[method][1:]
	return next
}

func (f *fake) locked(change func()) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	change()
}

func (f *fake) value(key string) string {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return string(f.entries["p/"+key].GetValue())
}

func (f *fake) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (response any, err error) {
	err = f.nextFault(path.Base(info.FullMethod))(ctx, func() (err error) {
		f.mutex.Lock()
		defer f.mutex.Unlock()
		maps.DeleteFunc(f.entries, func(_ string, entry *api.Entry) bool { return entry.Leased && time.Now().After(f.leaseEnd) })
		if _, greets := request.(*api.ClusterMapRequest); !greets {
			f.last = request
		}
		var identity string
		if r, ok := request.(interface{ GetIdentity() *api.RequestIdentity }); ok && r.GetIdentity() != nil && !f.ignoresIdentities {
			identity = fmt.Sprint(r.GetIdentity().ClientId, r.GetIdentity().RequestId)
		}
		if response = f.answers[identity]; response == nil {
			if response, err = handle(ctx, request); err == nil && identity != "" {
				f.answers[identity] = response
			}
		}
		return err
	})
	if _, waits := request.(*api.AcquireLeaseRequest); waits && err != nil {
		deadline, _ := ctx.Deadline()
		sleep(ctx, time.Until(deadline)/2+10*time.Millisecond) // the node's wait, and the way back
	}
	return response, err
}

func (f *fake) set(key, value []byte, condition *api.Condition) (uint64, error) {
	if fence := condition.GetFence(); fence != nil && f.entries[string(fence.Lease)].GetVersion() != fence.Token {
		return 0, no(Fenced)
	}
	if condition.GetKind() != nil && f.entries[string(key)].GetVersion() != condition.GetIfVersion() {
		return 0, no(ConditionFailed)
	}
	version := uint64(len(f.history) + 1)
	f.history = append(f.history, &api.Change{Key: key, Value: value, Version: version})
	f.entries[string(key)] = &api.Entry{Key: key, Value: value, Version: version}
	if value == nil {
		delete(f.entries, string(key))
	}
	return version, nil
}

func (f *fake) Get(_ context.Context, r *api.GetRequest) (*api.GetResponse, error) {
	return &api.GetResponse{Entry: f.entries[string(r.Key)]}, nil
}

func (f *fake) GetMany(_ context.Context, r *api.GetManyRequest) (*api.GetManyResponse, error) {
	return &api.GetManyResponse{Answers: []*api.GetResponse{{Entry: f.entries[string(r.Keys[0])]}}}, nil
}

// Count counts one key in each step.
func (f *fake) Count(_ context.Context, r *api.CountRequest) (*api.RangeStep, error) {
	entries, step := f.entries, &api.RangeStep{Snapshot: r.GetSnapshot()}
	if !r.NoSnapshot {
		step.Snapshot = f.snapshotFor(step.Snapshot)
		if entries = f.snapshots[step.Snapshot]; entries == nil {
			return nil, no(SnapshotEnded)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		if key < string(r.Start) || len(r.End) > 0 && key >= string(r.End) {
			continue
		}
		if step.Keys == 1 {
			step.Resume = []byte(key)
			return step, nil
		}
		step.Keys++
	}
	delete(f.snapshots, step.Snapshot)
	return step, nil
}

// snapshotFor returns the snapshot that a request names, or takes a new one.
func (f *fake) snapshotFor(named string) string {
	if named == "" {
		named = strconv.Itoa(len(f.history))
		f.snapshots[named] = maps.Clone(f.entries)
	}
	return named
}

func (f *fake) Put(_ context.Context, r *api.PutRequest) (*api.PutResponse, error) {
	version, err := f.set(r.Key, append([]byte{}, r.Value...), r.Condition)
	if err == nil && r.TtlMs > 0 {
		at := time.Now().UnixMilli() + r.TtlMs
		f.entries[string(r.Key)].ExpiresAtMs, f.history[version-1].ExpiresAtMs = at, at
	}
	return &api.PutResponse{Version: version}, err
}

func (f *fake) Delete(_ context.Context, r *api.DeleteRequest) (*api.DeleteResponse, error) {
	return &api.DeleteResponse{}, errorOf(f.set(r.Key, nil, r.Condition))
}

func (*fake) DeleteMany(_ context.Context, r *api.DeleteManyRequest) (*api.BatchResponse, error) {
	return &api.BatchResponse{Existed: slices.Repeat([]bool{true}, len(r.Keys))}, nil
}

func (f *fake) Edit(_ context.Context, r *api.EditRequest) (*api.EditResponse, error) {
	value := r.GetValue()
	if increment := r.GetIncrement(); increment != nil {
		old, _ := strconv.ParseInt(string(f.entries[string(r.Key)].GetValue()), 10, 64)
		value = fmt.Append(nil, old+increment.By)
	}
	return &api.EditResponse{}, errorOf(f.set(r.Key, value, r.Condition))
}

func (f *fake) Txn(_ context.Context, r *api.TxnRequest) (*api.TxnResponse, error) {
	for _, check := range r.Checks {
		switch version := f.entries[string(check.Key)].GetVersion(); {
		case check.GetIfHeld() != 0 && version != check.GetIfHeld():
			return nil, no(Fenced)
		case check.GetIfHeld() == 0 && version != check.GetIfVersion():
			return nil, no(ConditionFailed)
		}
	}
	for _, write := range r.Writes {
		Must(f.set(write.Key, write.GetPut(), nil))
		f.history[len(f.history)-1].Transaction = "t"
	}
	return &api.TxnResponse{}, nil
}

func (*fake) Update(context.Context, *api.UpdateRequest) (*api.Siblings, error) {
	return &api.Siblings{}, nil
}

func (*fake) GetSiblings(context.Context, *api.GetSiblingsRequest) (*api.Siblings, error) {
	return &api.Siblings{}, nil
}

// Sql returns its parameters, and then an empty page.
func (*fake) Sql(_ context.Context, r *api.SqlRequest) (*api.SqlResponse, error) {
	if r.Cursor != "" {
		return &api.SqlResponse{}, nil
	}
	return &api.SqlResponse{Rows: []*api.SqlResponse_Row{{Values: r.Parameters}}, Changed: 1, Cursor: "more", Snapshot: r.GetSnapshot()}, nil
}

const lockTTL = 4 * time.Second

func (f *fake) AcquireLease(_ context.Context, r *api.AcquireLeaseRequest) (*api.PutResponse, error) {
	version, err := f.set(r.Key, r.Value, &api.Condition{Kind: &api.Condition_IfAbsent{}})
	if err == nil {
		f.entries[string(r.Key)].Leased, f.leaseEnd = true, time.Now().Add(lockTTL)
	}
	return &api.PutResponse{Version: version}, err
}

func (f *fake) RenewLease(_ context.Context, r *api.RenewLeaseRequest) (*api.PutResponse, error) {
	if f.entries[string(r.Key)].GetVersion() != r.Token {
		return nil, no(Fenced)
	}
	if !f.ignoresRenewals {
		f.leaseEnd = time.Now().Add(lockTTL)
	}
	return &api.PutResponse{}, nil
}

// Scan breaks after each entry.
func (f *fake) Scan(r *api.ScanRequest, out grpc.ServerStreamingServer[api.ScanPage]) error {
	return f.nextFault("Scan")(out.Context(), func() error { return f.sendPage(r, out) })
}

func (f *fake) sendPage(r *api.ScanRequest, out grpc.ServerStreamingServer[api.ScanPage]) error {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	entries, snapshot := f.entries, ""
	if r.Snapshot != nil && !f.ignoresSnapshots {
		snapshot = f.snapshotFor(*r.Snapshot)
		if entries = f.snapshots[snapshot]; entries == nil {
			return no(SnapshotEnded)
		}
	}
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(entries)), func(key string) bool { return key < string(r.Start) || key >= string(r.End) })
	if len(keys) == 0 {
		return out.Send(&api.ScanPage{Snapshot: snapshot})
	}
	key, resume := keys[0], keys[0]+"\x00"
	if r.Reverse {
		key, resume = keys[len(keys)-1], keys[len(keys)-1]
	}
	return losesAnswer(out.Context(), func() error {
		return out.Send(&api.ScanPage{Entries: []*api.Entry{entries[key]}, Resume: []byte(resume), Snapshot: snapshot})
	})
}

// Watch meets its fault after the first response.
func (f *fake) Watch(r *api.WatchRequest, out grpc.ServerStreamingServer[api.WatchResponse]) error {
	history := func() []*api.Change {
		f.mutex.Lock()
		defer f.mutex.Unlock()
		return f.history
	}
	clusters := func() (ids string) {
		f.locked(func() { ids = fmt.Sprint(f.clusters) })
		return ids
	}
	began := clusters()
	at, err := strconv.Atoi(r.Position)
	if err != nil || f.ignoresPositions || at > len(history()) {
		at = len(history())
	}
	err = out.Send(&api.WatchResponse{Position: strconv.Itoa(at)})
	return f.nextFault("Watch")(out.Context(), func() error {
		for err == nil {
			sleep(out.Context(), time.Second)
			if clusters() != began {
				return status.Error(codes.Unavailable, "the cluster is gone")
			}
			changes := slices.Clone(history()[at:])
			if f.watchesSlowly {
				changes = changes[:min(len(changes), 1)]
			}
			at += len(changes)
			changes = slices.DeleteFunc(changes, func(c *api.Change) bool { return string(c.Key) < string(r.Start) || string(c.Key) >= string(r.End) })
			err = cmp.Or(out.Context().Err(), out.Send(&api.WatchResponse{Changes: changes, Position: strconv.Itoa(at)}))
		}
		return err
	})
}
