package correct

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

func TestPipeStreamsRecords(t *testing.T) {
	want := []string{"create", "update", "delete"}
	reader, writer := io.Pipe()
	defer reader.Close()
	go func() {
		defer writer.Close()
		encoder := json.NewEncoder(writer)
		for _, record := range want {
			if err := encoder.Encode(record); err != nil {
				writer.CloseWithError(err)
				return
			}
		}
	}()

	var got []string
	decoder := json.NewDecoder(reader)
	for decoder.More() {
		var record string
		if err := decoder.Decode(&record); err != nil {
			t.Fatal(err)
		}
		got = append(got, record)
	}
	if !slices.Equal(got, want) {
		t.Errorf("decoded %q, want %q", got, want)
	}
}

// serveEcho sends each client's bytes back, until the listener is closed and all clients have hung up.
func serveEcho(t *testing.T, listener net.Listener) {
	var handlers sync.WaitGroup
	defer handlers.Wait()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		handlers.Go(func() {
			defer conn.Close()
			if _, err := io.Copy(conn, conn); err != nil {
				t.Error(err)
			}
		})
	}
}

// echo sends a message on a new connection and returns the response.
func echo(address, message string) (string, error) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, message); err != nil {
		return "", err
	}
	response := make([]byte, len(message))
	_, err = io.ReadFull(conn, response)
	return string(response), err
}

func TestEchoServerKeepsClientsApart(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var server sync.WaitGroup
	server.Go(func() { serveEcho(t, listener) })
	defer server.Wait()
	defer listener.Close()

	var clients sync.WaitGroup
	for client := range 3 {
		clients.Go(func() {
			want := fmt.Sprintf("hello from client %d", client)
			got, err := echo(listener.Addr().String(), want)
			if err != nil || got != want {
				t.Errorf("echo returned %q, %v; want %q", got, err, want)
			}
		})
	}
	clients.Wait()
}

// post sends an empty request and returns the body of the response.
func post(client *http.Client, url string) (string, error) {
	response, err := client.Post(url, "text/plain", nil)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func TestHTTPServerIssuesUniqueIDs(t *testing.T) {
	var lastID atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, lastID.Add(1))
	}))
	defer server.Close()

	want := []string{"1", "2", "3", "4"}
	ids := make([]string, len(want))
	var wg sync.WaitGroup
	for i := range ids {
		wg.Go(func() {
			id, err := post(server.Client(), server.URL)
			if err != nil {
				t.Error(err)
			}
			ids[i] = id
		})
	}
	wg.Wait()

	slices.Sort(ids)
	if !slices.Equal(ids, want) {
		t.Errorf("the IDs are %q, want %q", ids, want)
	}
}

func TestConcurrentWritersKeepJournalLinesWhole(t *testing.T) {
	const linesPerWriter = 5
	writers := []string{"alpha", "beta", "gamma"}
	path := filepath.Join(t.TempDir(), "journal")
	journal, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}

	var want []string
	var wg sync.WaitGroup
	for _, writer := range writers {
		want = append(want, slices.Repeat([]string{writer}, linesPerWriter)...)
		wg.Go(func() {
			for range linesPerWriter {
				// An os.File serializes its writes.
				if _, err := journal.WriteString(writer + "\n"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if err := journal.Close(); err != nil {
		t.Fatal(err)
	}

	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Fields(string(content))
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("the journal has the lines %q, want %q", got, want)
	}
}
