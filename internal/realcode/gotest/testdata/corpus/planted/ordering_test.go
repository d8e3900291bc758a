package planted

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func TestBackupStoresEveryPart(t *testing.T) {
	var stored atomic.Int32
	uploader := Uploader{Put: func(string) {
		time.Sleep(10 * time.Millisecond) // The object store responds.
		stored.Add(1)
	}}
	parts := []string{"users", "orders", "invoices"}

	uploader.Backup(parts)

	if got := int(stored.Load()); got != len(parts)+1 {
		t.Errorf("stored %d objects, want %d parts and the manifest", got, len(parts))
	}
}

func TestCallReturnsResponse(t *testing.T) {
	body, err := Call(func(response chan<- string) {
		time.Sleep(5 * time.Millisecond) // The backend computes.
		response <- "pong"
	})
	if err != nil {
		t.Fatal(err)
	}
	if body != "pong" {
		t.Errorf("the response is %q, want %q", body, "pong")
	}
}

func TestRenewedLeaseOutlivesFirstGrant(t *testing.T) {
	const firstTTL = 20 * time.Millisecond
	var lease Lease
	lease.Grant("leader", firstTTL)

	time.Sleep(firstTTL / 4)
	lease.Grant("leader", time.Hour)
	time.Sleep(firstTTL)

	if got := lease.Holder(); got != "leader" {
		t.Errorf("the holder is %q, want %q", got, "leader")
	}
}

func TestProberProbesConfiguredHost(t *testing.T) {
	startTraffic(t)
	prober := StartProber(NewSettings("localhost", "80"), 10*time.Millisecond)
	defer prober.Stop()

	if got := <-prober.Probed; got != "localhost" {
		t.Errorf("probed %q, want %q", got, "localhost")
	}
}

func TestFlushedDocumentsAreCounted(t *testing.T) {
	const documents = 100
	index := NewIndex()
	defer index.Close()

	for range documents {
		index.Add("the quick brown fox")
	}
	index.Flush()

	if got := index.Count("fox"); got != documents {
		t.Errorf("counted %d occurrences, want %d", got, documents)
	}
}

func TestScanCountsEveryShard(t *testing.T) {
	startTraffic(t)
	shards := [][]int{{1, 2}, {3, 4}, {5, 6}, {7, 8}, {9, 10}, {11, 12}}

	got := CountMatches(shards, func(row int) bool { return row%2 == 0 })

	if got != len(shards) {
		t.Errorf("counted %d even rows, want %d", got, len(shards))
	}
}

func TestCreatedUserIsFound(t *testing.T) {
	server := httptest.NewServer(NewUserAPI())
	defer server.Close()
	// Each request has its own connection, as it may have behind a load balancer.
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

	expect := func(method string, want int) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, server.URL+"/users/ada", nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if response.StatusCode != want {
			t.Fatalf("%s returned status %d, want %d", method, response.StatusCode, want)
		}
	}
	expect(http.MethodGet, http.StatusNotFound)
	expect(http.MethodPut, http.StatusNoContent)
	expect(http.MethodGet, http.StatusOK)
}
