package ringhold

import (
	"runtime"
	"sync"
	"unsafe"
	"weak"

	"ringhold.io/ringhold/internal/api"
)

// A Fence is an [Option] that refuses a write with [Fenced] unless a lock is still held. It can
// be passed to another process. With Attach, the written key needs the {tag} of the lock's key.
//
// The result of [Lock.Fence] and its copies are refused with [WrongCluster] outside the lock's
// cluster. To keep that in another process, send [Fence.ClusterID] along, and call [Fence.InCluster] there.
type Fence struct {
	Key    string // of the lock, with its prefix
	Token  uint64
	Attach bool // a key that is put is deleted when the lock ends
}

// fenceOrigins maps the address of a fence's key to its fenceOrigin. Fence cannot get another field,
// because programs write it as a literal without names. Its value does not tell the cluster either,
// because two clusters give out equal fences. But all copies of a fence share the bytes of its key.
var fenceOrigins sync.Map

type fenceOrigin struct {
	key       weak.Pointer[byte] // It becomes nil before another string can get the address.
	token     uint64
	clusterID string
}

// InCluster returns an equal fence that is refused with [WrongCluster] in any other cluster.
func (f Fence) InCluster(id string) Fence {
	// The runtime packs smaller objects together, and might never run their cleanups.
	const bytesMin = 32
	key := make([]byte, max(len(f.Key), bytesMin))
	f.Key = unsafe.String(&key[0], copy(key, f.Key))
	origin := fenceOrigin{weak.Make(&key[0]), f.Token, id}
	address := uintptr(unsafe.Pointer(&key[0]))
	fenceOrigins.Store(address, origin)
	runtime.AddCleanup(&key[0], func(address uintptr) { fenceOrigins.CompareAndDelete(address, origin) }, address)
	return f
}

// ClusterID names the cluster of the lock. It is empty for a fence that the program has made or
// decoded itself. Such a fence is for the cluster that the client knows when the write begins.
func (f Fence) ClusterID() string {
	key := unsafe.StringData(f.Key)
	stored, _ := fenceOrigins.Load(uintptr(unsafe.Pointer(key)))
	if origin, found := stored.(fenceOrigin); found && origin.key.Value() == key && origin.token == f.Token {
		return origin.clusterID
	}
	return ""
}

func (f Fence) apply(t *terms) (optionKind, error) {
	t.condition.Fence = &api.Fence{Lease: []byte(f.Key), Token: f.Token, Attach: f.Attach}
	t.fenceCluster = f.ClusterID()
	return fenceOption, nil
}
