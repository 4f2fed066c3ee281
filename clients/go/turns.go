package ringhold

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A place in a queue that is not given back in this time lapses by itself.
const leaveWithin = 500 * time.Millisecond

// A node answers a question for the turn within 500 ms, so longer retries would only use up the deadline.
const askWithin = 3 * time.Second

// turns are the places of one [Client.Transact] in the queues of contested keys. It keeps them, and
// its age, from one run to the next (ADR 45).
type turns struct {
	client   *Client
	lastWait time.Time // The time after it is left for the commit.

	hasFailed atomic.Bool // The queues are only advice, so after an error the transaction does without them.

	mutex  sync.Mutex
	ticket int64
	joined map[place]*api.TurnRequest
}

// read reads a key when no older transaction is ahead, or when the time for waiting is over. The
// commit has to check the result.
func (t *turns) read(ctx context.Context, at place) (*api.Entry, error) {
	t.mutex.Lock()
	request := t.joined[at]
	t.mutex.Unlock()
	for waiting := request != nil; waiting && !t.hasFailed.Load() && time.Now().Before(t.lastWait); {
		waiting = t.isWaiting(ctx, request)
	}
	level := &api.ReadLevel{Level: &api.ReadLevel_Leader{Leader: true}}
	response, err := call(ctx, t.client, policy{}, api.KvClient.Get, &api.GetRequest{Keyspace: at.keyspace, Key: []byte(at.key), Level: level})
	if request != nil || t.hasFailed.Load() || response.GetTicket() == 0 {
		return response.GetEntry(), err
	}
	t.join(at, api.TurnRequest_JOIN, response.Ticket)
	return t.read(ctx, at)
}

// isWaiting may ignore the end of the context, because the next get reports it again.
func (t *turns) isWaiting(ctx context.Context, request *api.TurnRequest) bool {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, min(askWithin, time.Until(deadline)/2))
	defer cancel()
	turn, err := call(ctx, t.client, policy{}, api.KvClient.Turn, request)
	if err != nil {
		t.hasFailed.Store(true)
	}
	return turn.GetWaiting()
}

// lost joins the queue of the key whose check has failed. Older nodes have no queues, and give no ticket.
func (t *turns) lost(err error, checked []place) (contested string, isQueued bool) {
	var conflict *Error
	if !errors.As(err, &conflict) {
		return "", false
	}
	position, err := strconv.Atoi(conflict.Metadata["operation"])
	if err != nil || position < 0 || position >= len(checked) {
		return "", false
	}
	ticket, err := strconv.ParseInt(conflict.Metadata["ticket"], 10, 64)
	if isQueued = err == nil && !t.hasFailed.Load(); isQueued {
		t.join(checked[position], api.TurnRequest_JOIN_AFTER_CONFLICT, ticket)
	}
	return checked[position].key, isQueued
}

func (t *turns) join(at place, step api.TurnRequest_Step, offered int64) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.ticket = cmp.Or(t.ticket, offered)
	t.joined[at] = &api.TurnRequest{Keyspace: at.keyspace, Key: []byte(at.key), Ticket: t.ticket, Step: step}
}

func (t *turns) leave(ctx context.Context, committed *Transaction) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveWithin)
	defer cancel()
	for at := range t.joined {
		request := &api.TurnRequest{Keyspace: at.keyspace, Key: []byte(at.key), Ticket: t.ticket, Step: api.TurnRequest_LEAVE}
		if committed != nil && committed.writesAt(at) {
			request.Step = api.TurnRequest_LEAVE_AFTER_WRITE
		}
		_, _ = call(ctx, t.client, policy{}, api.KvClient.Turn, request) // An error must not hide the transaction's outcome.
	}
}
