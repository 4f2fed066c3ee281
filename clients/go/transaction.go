package ringhold

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// A Transaction is one run of the function of [Client.Transact]. Use it through [Store.In].
// Several goroutines may share it until the function returns.
type Transaction struct {
	client  *Client
	life    context.Context
	turns   *turns
	checked []place // for each check that was sent, the key at which its losers queue

	mutex  sync.Mutex // guards what follows until the run has ended; then nothing changes it
	reads  map[place]seen
	ranges []countedRange
	writes map[place]*api.TxnRequest_Write
	fences map[heldLock]bool
	err    error // of the first write that was refused, or that the run has ended
}

type place struct{ keyspace, key string }

type seen struct {
	entry *api.Entry // nil: the key was missing
	queue place      // where the transaction waits if the key has changed
}

type heldLock struct {
	place
	token uint64
}

// Transact runs work, and applies all its writes or none, at a moment when all that it has read
// still holds. After a conflict it runs work again, so work should have no other effects. If the
// conflicts last until the deadline, it gives [ErrUnavailable] with [NotApplied].
//
// Reads may contradict each other until they are checked. So an error or panic of work is passed
// on only if they still hold. If they do not, work runs again. If they cannot be checked, you get
// the error of that check.
func (c *Client) Transact(ctx context.Context, work func(*Transaction) error) error {
	if work == nil {
		return refusal(Usage, "the function of the transaction is nil; pass one that reads and writes")
	}
	ctx, err := c.begin(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := withDeadline(ctx, c.timeout)
	defer cancel()
	deadline, _ := ctx.Deadline()
	turns := &turns{client: c, lastWait: deadline.Add(-time.Until(deadline) / 4), joined: map[place]*api.TurnRequest{}}
	var committed *Transaction
	defer func() { turns.leave(ctx, committed) }()
	var pauses pauses
	for runs := 1; ; runs++ {
		began := time.Now()
		tx := &Transaction{client: c, life: ctx, turns: turns, reads: map[place]seen{}, writes: map[place]*api.TxnRequest_Write{}, fences: map[heldLock]bool{}}
		stale, err := tx.run(work)
		if err == nil {
			committed = tx
		}
		if !stale {
			return err
		}
		// A commit that the deadline cuts off would turn a clear failure into a doubt.
		pause, needed := pauses.next(0), 2*time.Since(began)+50*time.Millisecond
		contested, isQueued := turns.lost(err, tx.checked)
		if isQueued { // The next run waits in the queue instead, and the last one may have done so.
			pause, needed = 0, deadline.Sub(turns.lastWait)
		}
		if time.Until(deadline) < pause+needed {
			message := fmt.Sprintf("others changed what the transaction had read, in each of its %d runs, last at %q; read fewer keys, or allow more time", runs, contested)
			return &Error{Kind: ErrUnavailable, Reason: NotApplied, Message: message}
		}
		sleep(ctx, pause)
	}
}

func (tx *Transaction) run(work func(*Transaction) error) (stale bool, err error) {
	panics := true
	defer func() {
		if !panics {
			return
		}
		tx.end()
		if err = tx.validate(); err != nil {
			stale = isRefused(err, ConditionFailed)
			err = fmt.Errorf("%w; before that, the function panicked: %v", err, recover())
		}
	}()
	failure := work(tx)
	panics = false
	switch failure = cmp.Or(failure, tx.end()); {
	case failure == nil:
		err = tx.commit()
	case errors.Is(failure, ErrUnavailable) || errors.Is(failure, ErrIndeterminate): // these do not follow from the data
		return false, failure
	default:
		if err = tx.validate(); err == nil {
			return false, failure
		}
	}
	return isRefused(err, ConditionFailed), err
}

// end refuses all further use, and returns the error of the first write that was refused.
func (tx *Transaction) end() (refused error) {
	tx.mutex.Lock()
	defer tx.mutex.Unlock()
	refused, tx.err = tx.err, errEnded
	return refused
}

var errNoTransaction = refusal(Usage, "the transaction is nil; use the one that Transact passes to your function")

var errEnded = refusal(Usage, "this run of the transaction has ended; use it only inside the function that got it")

func (tx *Transaction) commit() error {
	if len(tx.writes) == 0 {
		return tx.validate()
	}
	request := &api.TxnRequest{Checks: tx.checks(), Writes: slices.Collect(maps.Values(tx.writes))}
	for lock := range tx.fences {
		held := &api.TxnRequest_Check_IfHeld{IfHeld: lock.token}
		request.Checks = append(request.Checks, &api.TxnRequest_Check{Keyspace: lock.keyspace, Key: []byte(lock.key), Kind: held})
	}
	_, err := write(tx.life, tx.client, api.KvClient.Txn, request, &request.Identity)
	return err
}

// writesAt reports whether the transaction counts as a writer in a queue. For a range, any write does.
func (tx *Transaction) writesAt(queue place) bool {
	isRange := slices.ContainsFunc(tx.ranges, func(r countedRange) bool { return r.queue == queue })
	return tx.writes[queue] != nil || (isRange && len(tx.writes) > 0)
}

func (tx *Transaction) validate() (err error) {
	if len(tx.reads)+len(tx.ranges) > 0 {
		_, err = call(tx.life, tx.client, policy{}, api.KvClient.Txn, &api.TxnRequest{Checks: tx.checks()})
	}
	return err
}

func (tx *Transaction) checks() (checks []*api.TxnRequest_Check) {
	for at, read := range tx.reads {
		check := &api.TxnRequest_Check{Keyspace: at.keyspace, Key: []byte(at.key), Kind: &api.TxnRequest_Check_IfAbsent{IfAbsent: true}}
		if read.entry != nil {
			check.Kind = &api.TxnRequest_Check_IfVersion{IfVersion: read.entry.Version}
		}
		checks, tx.checked = append(checks, check), append(tx.checked, read.queue)
	}
	for _, r := range tx.ranges {
		check := &api.TxnRequest_Check{Keyspace: r.keyspace, Key: []byte(r.from), End: []byte(r.to), Kind: &api.TxnRequest_Check_IfCount{IfCount: r.count}}
		checks, tx.checked = append(checks, check), append(tx.checked, r.queue)
	}
	return checks
}
