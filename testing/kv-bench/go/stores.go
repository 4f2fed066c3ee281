package main

import (
	"context"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"ringhold.io/ringhold"
)

// etcd's client has no deadline of its own, and would wait for a lost cluster for ever.
const etcdDeadline = 10 * time.Second

// A store is one client of a cluster, with connections of its own.
type store interface {
	put(key string, value []byte) error
	get(key string) (found bool, err error)
}

type ringholdStore struct{ keys ringhold.Store[[]byte] }

func openRinghold(endpoints []string) (store, error) {
	client, err := ringhold.Config{Endpoints: endpoints, CACertFile: *caCertFile, User: *user, PasswordFile: *passwordFile}.Connect()
	if err != nil {
		return nil, err
	}
	values := client.Keyspace(*keyspace).Bytes()
	if *storeKind == "available" {
		return availableStore{values.Available()}, nil
	}
	return ringholdStore{values}, nil
}

func (s ringholdStore) put(key string, value []byte) error {
	_, err := s.keys.Put(context.Background(), key, value)
	return err
}

func (s ringholdStore) get(key string) (bool, error) {
	_, found, err := s.keys.Get(context.Background(), key)
	return found, err
}

type availableStore struct{ keys ringhold.Available[[]byte] }

// put replaces, because a Put returns no context, and without one each would add a sibling.
func (s availableStore) put(key string, value []byte) error {
	return s.keys.Replace(context.Background(), key, value)
}

func (s availableStore) get(key string) (bool, error) {
	siblings, err := s.keys.Get(context.Background(), key)
	return len(siblings.Values) > 0, err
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
