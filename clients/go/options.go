package ringhold

import (
	"slices"
	"time"

	"ringhold.io/ringhold/internal/api"
)

// An Option changes what a write does. A write refuses options that it cannot obey.
type Option interface {
	apply(*terms) (optionKind, error)
}

type optionKind string

const (
	ttlOption       optionKind = "TTL"
	keepTTLOption   optionKind = "KeepTTL"
	conditionOption optionKind = "IfAbsent or IfVersion"
	fenceOption     optionKind = "Fence"
)

type terms struct {
	ttlMs        int64
	keepTTL      bool
	condition    *api.Condition
	fenceCluster string
}

type option func(*terms) (optionKind, error)

func (o option) apply(t *terms) (optionKind, error) { return o(t) }

// TTL lets the value expire after a time above zero.
func TTL(ttl time.Duration) Option {
	return option(func(t *terms) (_ optionKind, err error) {
		t.ttlMs, err = milliseconds(ttl)
		return ttlOption, err
	})
}

// KeepTTL leaves the expiry of the key as it is. A new key never expires.
func KeepTTL() Option {
	return option(func(t *terms) (optionKind, error) {
		t.keepTTL = true
		return keepTTLOption, nil
	})
}

// IfAbsent refuses the write with [ConditionFailed] if the key exists.
func IfAbsent() Option {
	return option(func(t *terms) (optionKind, error) {
		t.condition.Kind = &api.Condition_IfAbsent{IfAbsent: true}
		return conditionOption, nil
	})
}

// IfVersion refuses the write with [ConditionFailed] unless the key has this version.
func IfVersion(version uint64) Option {
	return option(func(t *terms) (optionKind, error) {
		t.condition.Kind = &api.Condition_IfVersion{IfVersion: version}
		return conditionOption, nil
	})
}

// termsOf allows a fence for every write.
func termsOf(options []Option, allowed ...optionKind) (terms, error) {
	t := terms{condition: &api.Condition{}}
	var seen []optionKind
	for _, each := range options {
		if each == nil {
			return t, refusal(Usage, "an option is nil; leave it out")
		}
		kind, err := each.apply(&t)
		switch {
		case err != nil:
			return t, err
		case kind != fenceOption && !slices.Contains(allowed, kind):
			return t, refusal(Usage, "this write takes no %s; leave it out", kind)
		case slices.Contains(seen, kind):
			return t, refusal(Usage, "a write takes only one %s", kind)
		case t.keepTTL && t.ttlMs > 0:
			return t, refusal(Usage, "TTL and KeepTTL contradict each other; give one of them")
		}
		seen = append(seen, kind)
	}
	return t, nil
}

// milliseconds rounds up and refuses zero, which the nodes would take for "never expires".
func milliseconds(ttl time.Duration) (int64, error) {
	if ttl <= 0 {
		return 0, refusal(Usage, "a time to live must be above zero, not %v", ttl)
	}
	return (ttl - 1).Milliseconds() + 1, nil
}
