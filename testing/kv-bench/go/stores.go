package main

import (
	"context"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"ringhold.io/ringhold"
)

// etcd's client has no deadline of its own, and would wait for a lost cluster for ever.
const etcdDeadline = 10 * time.Second

// A store is one client of a cluster, with connections of its own. Its reads are linearizable.
type store interface {
	put(key string, value []byte) error
	get(key string) (found bool, err error)
}

type ringholdStore struct{ keys ringhold.Store[[]byte] }

func openRinghold(endpoints []string) (store, error) {
	client, err := ringhold.Connect(endpoints...)
	if err != nil {
		return nil, err
	}
	return ringholdStore{client.Keyspace("default").Bytes()}, nil
}

func (s ringholdStore) put(key string, value []byte) error {
	_, err := s.keys.Put(context.Background(), key, value)
	return err
}

func (s ringholdStore) get(key string) (bool, error) {
	_, found, err := s.keys.Get(context.Background(), key)
	return found, err
}

type etcdStore struct{ client *etcd.Client }

func openEtcd(endpoints []string) (store, error) {
	client, err := etcd.New(etcd.Config{Endpoints: endpoints})
	return etcdStore{client}, err
}

func (s etcdStore) put(key string, value []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), etcdDeadline)
	defer cancel()
	_, err := s.client.Put(ctx, key, string(value))
	return err
}

func (s etcdStore) get(key string) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), etcdDeadline)
	defer cancel()
	response, err := s.client.Get(ctx, key)
	return err == nil && len(response.Kvs) > 0, err
}
