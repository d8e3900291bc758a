// The server is a key-value store over HTTP with a write-ahead log. The variable BUG plants a bug.
package main

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"maps"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

var (
	bug    = os.Getenv("BUG")
	format = os.Getenv("FORMAT") // the tag of the records that this version writes
)

type store struct {
	mu     sync.Mutex
	values map[string]string
	wal    *os.File
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func record(key, value string) string {
	body := fmt.Sprintf("v%s %s %s", format, key, value)
	return fmt.Sprintf("%s %08x\n", body, crc32.ChecksumIEEE([]byte(body)))
}

// readLog returns the values in the log, up to its first damaged record.
func readLog() map[string]string {
	values := map[string]string{}
	data, _ := os.ReadFile("wal")
	for line := range strings.Lines(string(data)) {
		f := strings.Fields(line)
		if len(f) != 4 || f[3] != fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(strings.Join(f[:3], " ")))) {
			break
		}
		if bug != "skips-old-records" || f[0] == "v"+format {
			values[f[1]] = f[2]
		}
	}
	return values
}

// writeLog atomically replaces the log with one record for each key, and returns it.
func writeLog(values map[string]string) *os.File {
	f, err := os.Create("wal.new")
	check(err)
	for key, value := range values {
		_, err = f.WriteString(record(key, value))
		check(err)
	}
	check(f.Sync())
	check(os.Rename("wal.new", "wal"))
	dir, err := os.Open(".")
	check(err)
	check(dir.Sync())
	check(dir.Close())
	return f
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.URL.Path
	if r.Method == http.MethodGet {
		io.WriteString(w, s.values[key])
		return
	}
	_, err = s.wal.WriteString(record(key, string(body)))
	check(err)
	if bug != "no-fsync" {
		check(s.wal.Sync())
	}
	s.values[key] = string(body)
}

func (s *store) snapshot() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.values)
}

func main() {
	log.SetFlags(0)
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	s := &store{values: readLog()}
	switch {
	case bug == "panics-on-restart" && len(s.values) > 0:
		panic("the log is not empty")
	case bug == "exits-on-restart" && len(s.values) > 0:
		log.Fatal("the log is not empty")
	}
	s.wal = writeLog(s.values)
	server := &http.Server{Addr: ":80", Handler: s}
	go server.ListenAndServe()
	motd, _ := os.ReadFile("/etc/motd")
	log.Printf("became leader with format %s, arguments %q and motd %q", format, os.Args[1:], motd)

	<-terminated
	early := s.snapshot()
	time.Sleep(300 * time.Millisecond) // keep serving while load balancers take notice
	check(server.Shutdown(context.Background()))
	if bug == "early-snapshot" {
		writeLog(early)
	} else {
		writeLog(s.snapshot())
	}
	log.Print("stopped")
	if os.Getenv("RERAISE") != "" { // end as etcd does, by the signal itself
		var defaultAction [4]uint64
		syscall.Syscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGTERM), uintptr(unsafe.Pointer(&defaultAction)), 0, 8, 0, 0)
		syscall.Kill(syscall.Getpid(), syscall.SIGTERM)
		time.Sleep(time.Hour)
	}
}
