package planted

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"
)

func TestTransfersConserveMoney(t *testing.T) {
	const deposits = 40
	var north, south Account
	var customers [2]Account

	// Each branch takes deposits from its own customer, and settles with the other branch once.
	runBranch := func(branch, other, customer *Account) {
		for range deposits {
			Transfer(customer, branch, 10)
		}
		Transfer(branch, other, 25)
	}
	var wg sync.WaitGroup
	wg.Go(func() { runBranch(&north, &south, &customers[0]) })
	wg.Go(func() { runBranch(&south, &north, &customers[1]) })
	wg.Wait()

	total := north.Balance() + south.Balance() + customers[0].Balance() + customers[1].Balance()
	if total != 0 {
		t.Errorf("the balances add up to %d, want 0", total)
	}
}

func TestSettingsChangeWhileInUse(t *testing.T) {
	startTraffic(t)
	settings := NewSettings("localhost", "80")

	var wg sync.WaitGroup
	wg.Go(func() { settings.Set("port", "8080") })
	address := settings.Address()
	wg.Wait()

	if address != "localhost:80" && address != "localhost:8080" {
		t.Errorf("the address is %q, want the old or the new one", address)
	}
}

func TestMailboxDeliversInOrder(t *testing.T) {
	want := []string{"prepare", "accept", "commit"}
	mailbox := NewMailbox()
	go func() {
		for _, message := range want {
			mailbox.Send(message)
		}
	}()

	var got []string
	for range want {
		got = append(got, mailbox.Receive())
	}

	if !slices.Equal(got, want) {
		t.Errorf("received %q, want %q", got, want)
	}
}

func TestServiceShutsDownDuringStart(t *testing.T) {
	startTraffic(t)
	var service Service

	var wg sync.WaitGroup
	wg.Go(func() {
		service.Run(func(ctx context.Context) { <-ctx.Done() })
	})
	service.Shutdown()
	wg.Wait()
}

func TestReplicaAppliesEntriesBeforeItStops(t *testing.T) {
	const clients = 3
	const entriesPerClient = 50
	replica := StartReplica(10 * time.Millisecond)

	var wg sync.WaitGroup
	for range clients {
		wg.Go(func() {
			for entry := range entriesPerClient {
				replica.Propose(entry)
			}
		})
	}
	wg.Wait()
	applied := replica.Stop()

	if want := clients * entriesPerClient; len(applied) != want {
		t.Errorf("applied %d entries, want %d", len(applied), want)
	}
}
