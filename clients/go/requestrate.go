package ringhold

import (
	"context"
	"sync"
	"time"
)

const (
	// A stream costs less than separate calls if it carries about this many requests.
	streamRequestsMin = 3
	// A few requests in a row, such as a read and its write, do not show that more will follow.
	steadyScore = 8
	// The room above steadyScore keeps one slow answer from ending the use of streams.
	scoreMax = 2 * steadyScore
	// A lone request with less time than this cannot spare the part that a stream may cost it.
	loneTimeoutMin = 900 * time.Millisecond
)

// streamsAlone reports whether a client's only request under way should go in a shared call. Such
// a call may end before the request's deadline, so the request must be safe to retry.
func streamsAlone(ctx context.Context, to *node, effect effect) bool {
	now := time.Now()
	deadline, _ := ctx.Deadline()
	return effect != writesEachTime && deadline.Sub(now) >= loneTimeoutMin && to.rate.note(now, deadline)
}

// A requestRate tells whether requests to one node follow each other closely enough to share a
// stream, even if no two of them are under way at the same time.
type requestRate struct {
	mutex sync.Mutex
	last  time.Time
	// The score rises with each request that closely follows the one before, and falls with each pause.
	score int
}

// note counts a request with this deadline, and reports whether requests are steady.
func (r *requestRate) note(now, deadline time.Time) (steady bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	streamLife := min(deadline.Sub(now), usualPatience) / deadlineShare
	pause := int(min(now.Sub(r.last)/max(streamLife/streamRequestsMin, 1), scoreMax))
	if pause == 0 {
		r.score = min(r.score+1, scoreMax)
	} else {
		r.score = max(r.score-pause, 0)
	}
	r.last = now
	return r.score >= steadyScore
}
