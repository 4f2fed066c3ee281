package ringhold

import (
	"crypto/rand"
	"errors"
	"strconv"
	"sync"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// window is how many answers a shard keeps for one client id.
const window = 4096

// requestIDs gives writes the identities under which the shards apply them once.
type requestIDs struct {
	mutex   sync.Mutex
	session *session
}

type session struct {
	id               [16]byte
	next, lowestOpen uint64
	ended            [window]bool
}

// send makes a call under a new identity. Call end when the request will not be sent again.
func (r *requestIDs) send(identity **api.RequestIdentity, call func() error) (end func(), err error) {
	*identity, end = r.open()
	err = call()
	// A shard whose time has jumped ahead forgets its clients, and takes our time for long past.
	if refused, ok := errors.AsType[*Error](err); ok && isRefused(err, "SESSION_EXPIRED") {
		end()
		*identity, end = r.open()
		if shardTime, err := strconv.ParseInt(refused.Metadata["shard_time_ms"], 10, 64); err == nil {
			(*identity).IssuedAtMs = max((*identity).IssuedAtMs, shardTime)
		}
		err = call()
	}
	return end, err
}

// open returns a new identity, and a function to call when the request will not be sent again.
func (r *requestIDs) open() (*api.RequestIdentity, func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// Beyond the window a shard could forget an answer that a retry needs. Waiting for room would let
	// one stuck shard stop the writes to all others, so later writes take another client id.
	if r.session == nil || r.session.next-r.session.lowestOpen == window {
		r.session = &session{next: 1, lowestOpen: 1}
		rand.Read(r.session.id[:])
	}
	s := r.session
	identity := &api.RequestIdentity{ClientId: s.id[:], RequestId: s.next, AcknowledgedBelow: s.lowestOpen, IssuedAtMs: time.Now().UnixMilli()}
	s.next++
	return identity, func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		s.ended[identity.RequestId%window] = true
		for ; s.ended[s.lowestOpen%window]; s.lowestOpen++ {
			s.ended[s.lowestOpen%window] = false
		}
	}
}
