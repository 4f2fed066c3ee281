package ringhold

import "encoding/json"

// A Keyspace is the keys of one keyspace that have a prefix. Naming one asks no node.
type Keyspace struct {
	client       *Client
	name, prefix string
}

// Keyspace names a keyspace. Every cluster has "default".
func (c *Client) Keyspace(name string) Keyspace { return Keyspace{client: c, name: name} }

// Prefix narrows k. Keys are then given and returned without the prefix.
func (k Keyspace) Prefix(prefix string) Keyspace {
	k.prefix += prefix
	return k
}

// A Codec turns the values of a [Store] into bytes and back.
type Codec[V any] struct {
	Encode func(V) ([]byte, error)
	Decode func([]byte) (V, error)
}

// WithCodec returns a store of the application's own values.
func WithCodec[V any](k Keyspace, codec Codec[V]) Store[V] { return Store[V]{k, codec} }

// Strings returns a store of strings.
func (k Keyspace) Strings() Store[string] { return verbatim[string](k) }

// Bytes returns a store of byte slices.
func (k Keyspace) Bytes() Store[[]byte] { return verbatim[[]byte](k) }

// JSON returns a store whose values go through encoding/json, so that SQL can read their fields.
func JSON[V any](k Keyspace) Store[V] {
	return WithCodec(k, Codec[V]{
		Encode: func(value V) ([]byte, error) { return json.Marshal(value) },
		Decode: func(data []byte) (value V, err error) {
			err = json.Unmarshal(data, &value)
			return value, err
		},
	})
}

func verbatim[V string | []byte](k Keyspace) Store[V] {
	return WithCodec(k, Codec[V]{
		Encode: func(value V) ([]byte, error) { return []byte(value), nil },
		Decode: func(data []byte) (V, error) { return V(data), nil },
	})
}

func (k Keyspace) absolute(key string) []byte { return []byte(k.prefix + key) }

func (k Keyspace) relative(key []byte) string { return string(key[len(k.prefix):]) }

// bounds returns the range of the prefix. An empty end means that it has none.
func (k Keyspace) bounds() (start, end []byte) {
	end = []byte(k.prefix)
	for len(end) > 0 && end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	if len(end) > 0 {
		end[len(end)-1]++
	}
	return []byte(k.prefix), end
}
