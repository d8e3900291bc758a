package process

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var region = flag.String("region", "eu-west", "region that TestMain writes to the fixture")

// fixturePath is a file that exists from setup to teardown.
var fixturePath string

// These channels belong to a server that runs from setup to teardown.
var (
	upperRequests  = make(chan string)
	upperResponses = make(chan string)
)

func TestMain(m *testing.M) {
	flag.Parse()
	teardown, err := setup()
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup:", err)
		os.Exit(1)
	}
	code := m.Run()
	if err := teardown(); err != nil {
		fmt.Fprintln(os.Stderr, "teardown:", err)
		code = 1
	}
	os.Exit(code)
}

func setup() (teardown func() error, err error) {
	dir, err := os.MkdirTemp("", "process-fixture")
	if err != nil {
		return nil, err
	}
	fixturePath = filepath.Join(dir, "region")
	if err := os.WriteFile(fixturePath, []byte(*region), 0o600); err != nil {
		return nil, err
	}

	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for request := range upperRequests {
			upperResponses <- strings.ToUpper(request)
		}
	}()

	return func() error {
		close(upperRequests)
		<-stopped
		return os.RemoveAll(dir)
	}, nil
}

func TestSetupWritesFlagToFixture(t *testing.T) {
	if got := readFile(t, fixturePath); got != *region {
		t.Errorf("the fixture has the region %q, want %q", got, *region)
	}
}

func TestServerFromSetupResponds(t *testing.T) {
	upperRequests <- "ping"
	if got := <-upperResponses; got != "PING" {
		t.Errorf("the response is %q, want %q", got, "PING")
	}
}

func TestGoroutineFromInitIssuesIDs(t *testing.T) {
	first := NextID()
	second := NextID()
	if second <= first {
		t.Errorf("ID %d follows ID %d, want a greater one", second, first)
	}
}

func TestTickerFromInitKeepsTicking(t *testing.T) {
	want := Ticks() + 3
	eventually(t, "three more ticks", func() bool { return Ticks() >= want })

	got := Ticks()
	if limit := int64(Uptime() / TickInterval); got > limit {
		t.Errorf("%d ticks since initialization, want at most %d", got, limit)
	}
}

// eventually polls a condition, and fails the test if the condition is still false after a minute.
func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !condition() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
		time.Sleep(time.Millisecond)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
