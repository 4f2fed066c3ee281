package ringhold

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"

	"ringhold.io/ringhold/internal/api"
)

const scanLimitMax = 999

// A countedRange has count keys from its start up to, but without, its end. An empty end is open.
type countedRange struct {
	keyspace, from, to string
	count              uint32
	queue              place // where the transaction waits if the range has changed
}

func (r countedRange) contains(at place) bool {
	return at.keyspace == r.keyspace && at.key >= r.from && (r.to == "" || at.key < r.to)
}

// Scan returns the keys and values of the first entries of a range, after the transaction's writes so
// far. The function runs again if a key comes, goes or changes among them. The limit is 1 to 999, and
// all ranges that a transaction scans must lie within the same {tag}.
func (v View[V]) Scan(keys Range, limit int) (entries []Entry[V], err error) {
	if v.tx == nil {
		return nil, errNoTransaction
	}
	if limit < 1 || limit > scanLimitMax {
		return nil, refusal(Usage, "the limit of a scan in a transaction is 1 to %d, not %d", scanLimitMax, limit)
	}
	v.tx.mutex.Lock()
	defer v.tx.mutex.Unlock()
	read, err := v.readRange(keys, limit)
	if err != nil {
		return nil, err
	}
	places := v.tx.knownIn(read)
	if keys.Reverse {
		slices.Reverse(places)
	}
	for _, at := range places {
		if data, found, _ := v.tx.known(at); found && len(entries) < limit {
			entry, err := v.store.entry(&api.Entry{Key: []byte(at.key), Value: bytes.Clone(data)})
			if err != nil {
				return nil, err
			}
			entries = append(entries, entry)
		}
	}
	return entries, nil
}

// readRange returns the part of the range in which all keys are now known.
func (v View[V]) readRange(keys Range, limit int) (countedRange, error) {
	start, err := v.place(keys.From)
	_, end := v.store.keys.bounds()
	if keys.To != "" {
		end = v.store.keys.absolute(keys.To)
	}
	read := countedRange{keyspace: start.keyspace, from: start.key, to: string(end), queue: start}
	if err != nil || !read.contains(start) {
		return read, err
	}
	for _, at := range v.tx.knownIn(read) {
		if _, found, err := v.tx.known(at); err != nil {
			return read, err
		} else if !found { // The cluster may return this key, which the transaction takes for missing.
			limit++
		}
	}
	if !shareTag([]byte(read.from), []byte(read.to)) {
		return read, refusal("INVALID_RANGE", "a transaction can scan only within one {tag}, because other keys are spread over all shards; give the keys a common tag, and scan with a prefix such as '{jobs}/'")
	}
	// A start that is too long for a key has no queue. Any other refusal comes again from the scan.
	if _, err := v.tx.turns.read(v.tx.life, start); err != nil && !errors.Is(err, ErrRefused) {
		return read, err
	}
	for page, err := range v.store.pages(v.tx.life, keys, withValues, limit) {
		if err != nil {
			return read, err
		}
		for _, entry := range page {
			at := place{start.keyspace, string(entry.Key)}
			v.tx.reads[at] = cmp.Or(v.tx.reads[at], seen{entry, start})
			if limit--; limit == 0 && keys.Reverse {
				read.from = at.key
			} else if limit == 0 {
				read.to = at.key + "\x00"
			}
		}
	}
	// A key counts as it was first read, because that is what the function sees and the commit checks.
	for at, first := range v.tx.reads {
		if first.entry != nil && read.contains(at) {
			read.count++
		}
	}
	v.tx.ranges = append(v.tx.ranges, read)
	return read, nil
}

// knownIn returns the keys of a range that the transaction has read or written, in their order.
func (tx *Transaction) knownIn(r countedRange) []place {
	places := slices.AppendSeq(slices.Collect(maps.Keys(tx.reads)), maps.Keys(tx.writes))
	places = slices.DeleteFunc(places, func(at place) bool { return !r.contains(at) })
	slices.SortFunc(places, func(a, b place) int { return cmp.Compare(a.key, b.key) })
	return slices.Compact(places)
}
