// Command server is a store with one leader, to which the other nodes redirect. The variable BUG plants a bug.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"
)

var bug = os.Getenv("BUG")

func main() {
	log.Println("started as", os.Args[1], "at", time.Now().UnixNano())
	switch os.Args[1] {
	case "init":
		check(os.Mkdir("keys", 0o755)) // it fails if it runs twice
	case "say": // prints its second argument at once, and its third after 5 s
		go serveHTTP2()
		os.Stdout.WriteString(os.Args[2])
		time.Sleep(5 * time.Second)
		os.Stdout.WriteString(os.Args[3])
		select {}
	case "get":
		time.Sleep(time.Second)
		_, err := (&http.Client{Transport: &http.Transport{Protocols: withHTTP2()}}).Get(os.Args[2])
		log.Print(err)
	case "lead":
		lead()
	case "follow":
		follow(os.Args[2])
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func withHTTP2() *http.Protocols {
	var p http.Protocols
	p.SetUnencryptedHTTP2(true)
	return &p
}

func serveHTTP2() {
	http.HandleFunc("/health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/bug", func(http.ResponseWriter, *http.Request) { panic("bug") })
	server := http.Server{Addr: ":80", Protocols: withHTTP2()}
	server.Protocols.SetHTTP1(true)
	check(server.ListenAndServe())
}

func lead() {
	check(os.Chdir("keys"))
	var mu sync.Mutex
	http.HandleFunc("PUT /keys/{key}", func(_ http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		check(os.WriteFile("new", value, 0o644))
		syscall.Sync()
		check(os.Rename("new", r.PathValue("key")))
		if bug != "no-sync" {
			syscall.Sync()
		}
	})
	http.HandleFunc("GET /keys/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		value, err := os.ReadFile(r.PathValue("key"))
		if err != nil {
			w.WriteHeader(http.StatusNotFound)
		}
		w.Write(value)
	})
	time.Sleep(time.Second)
	syscall.Sync() // a process that was killed may have left a write that a power failure could still undo
	go func() { check(http.ListenAndServe(":80", nil)) }()
	time.Sleep(time.Second)
	http.HandleFunc("/health", func(http.ResponseWriter, *http.Request) {})
	time.Sleep(time.Second)
	log.Println("became leader")
	select {}
}

// follow joins the leader at its first start, and tries only once.
func follow(leader string) {
	if _, err := os.Stat("joined"); err != nil {
		_, err := http.Get("http://" + leader)
		check(err)
		check(os.WriteFile("joined", nil, 0o644))
		syscall.Sync()
	} else if bug == "never-recovers" {
		time.Sleep(time.Hour)
	}
	check(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+leader+r.URL.Path, http.StatusFound)
	})))
}
