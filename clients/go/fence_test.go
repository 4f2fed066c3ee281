package ringhold

import (
	"encoding/json"
	"runtime"
	"testing"
)

func TestEqualFencesKeepTheirOwnClusters(t *testing.T) {
	literal := Fence{"lock", 1, false}
	old, current := literal.InCluster("old"), literal.InCluster("new")
	attaching, rewritten := old, old
	attaching.Attach, rewritten.Token = true, 2
	var decoded Fence
	is(t, json.Unmarshal(Must(json.Marshal(old)), &decoded), nil)
	runtime.GC()
	same(t, old == literal && current == literal && decoded == literal, true)
	same(t, []string{old.ClusterID(), attaching.ClusterID(), current.ClusterID()}, "[old old new]")
	same(t, literal.ClusterID()+rewritten.ClusterID()+decoded.ClusterID()+Fence{}.ClusterID(), "")
}
