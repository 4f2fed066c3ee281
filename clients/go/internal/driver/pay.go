package main

import (
	"cmp"
	"context"
	"log"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"ringhold.io/ringhold"
)

func (d *driver) pay(ctx context.Context, callers, ms, accounts, payees int) (int64, error) {
	end := time.Now().Add(time.Duration(ms) * time.Millisecond)
	failures := make([]error, callers)
	var paid atomic.Int64
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for again := true; again; again = failures[caller] == nil && time.Now().Before(end) {
				to := rand.IntN(payees)
				from := (to + 1 + rand.IntN(accounts-1)) % accounts
				failures[caller] = d.client.Transact(ctx, func(tx *ringhold.Transaction) error {
					return cmp.Or(book(d.store.In(tx), from, -1), book(d.store.In(tx), to, 1))
				})
				paid.Add(1)
			}
		})
	}
	all.Wait()
	return paid.Load(), cmp.Or(failures...)
}

func book(accounts ringhold.View[string], account, amount int) error {
	balance, _, err := accounts.Get(strconv.Itoa(account))
	if err != nil {
		return err
	}
	return accounts.Put(strconv.Itoa(account), strconv.Itoa(whole(cmp.Or(balance, "0"))+amount))
}

func whole(text string) int {
	number, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return number
}
