// Command replicas is a store in memory, whose leader is the node a. Environment variables choose how it responds.
package main

import (
	"cmp"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	isLeader = os.Getenv("SELF") == "a"
	// With a LAG, the followers serve reads from their own copies, which the leader updates that much later.
	lag, _ = time.ParseDuration(os.Getenv("LAG"))
	// With a BACKLOG, the leader acknowledges an overwrite that long before it takes effect, so all servers are stale.
	backlog, _ = time.ParseDuration(os.Getenv("BACKLOG"))
	// MISSING is the status and the body for a key without a value, or "close" or "hang" for no response.
	missingStatus, missingBody, _ = strings.Cut(cmp.Or(os.Getenv("MISSING"), "404"), " ")
	// DOUBT is the status and the body for each put of an even value, which then takes effect late.
	doubtStatus, doubtBody, _ = strings.Cut(os.Getenv("DOUBT"), " ")
	// With STALL, the followers stop responding to reads before the final ones begin.
	stalls = os.Getenv("STALL") != ""

	data    sync.Map
	started = time.Now()
)

func main() {
	if address := os.Getenv("DIAL"); address != "" {
		_, err := net.Dial("tcp", address)
		check(err)
		time.Sleep(time.Hour)
	}
	http.HandleFunc("PUT /keys/{key}", put)
	http.HandleFunc("GET /keys/{key}", get)
	http.HandleFunc("PUT /copy/{key}/{value}", func(_ http.ResponseWriter, r *http.Request) {
		data.Store(r.PathValue("key"), r.PathValue("value"))
	})
	secure := httptest.NewUnstartedServer(http.DefaultServeMux)
	var err error
	secure.Listener, err = net.Listen("tcp", ":443")
	check(err)
	secure.StartTLS()
	check(http.ListenAndServe(":80", nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func respond(w http.ResponseWriter, status, body string) {
	code, _ := strconv.Atoi(status)
	w.WriteHeader(code)
	io.WriteString(w, body)
}

func redirect(w http.ResponseWriter, r *http.Request) {
	scheme := "http"
	if r.TLS != nil {
		scheme = "https"
	}
	http.Redirect(w, r, scheme+"://a"+r.URL.Path, http.StatusTemporaryRedirect)
}

func put(w http.ResponseWriter, r *http.Request) {
	if !isLeader {
		redirect(w, r)
		return
	}
	key := r.PathValue("key")
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	if number, _ := strconv.Atoi(string(body)); doubtStatus != "" && number%2 == 0 {
		time.AfterFunc(300*time.Millisecond, func() { data.Store(key, string(body)) })
		respond(w, doubtStatus, doubtBody)
		return
	}
	isSetup := strings.HasPrefix(key, "ready") // a long delay should not hold up the start
	if _, exists := data.Load(key); exists && backlog > 0 && !isSetup {
		time.AfterFunc(backlog, func() { data.Store(key, string(body)) })
		return
	}
	data.Store(key, string(body))
	if lag > 0 && isSetup {
		replicate(key)
	} else if lag > 0 {
		time.AfterFunc(lag, func() { replicate(key) })
	}
}

var replicating sync.Mutex

// replicate sends the current value of a key to the followers, and tries only once.
func replicate(key string) {
	replicating.Lock()
	defer replicating.Unlock()
	value, _ := data.Load(key)
	for _, follower := range []string{"b", "c"} {
		req, _ := http.NewRequest(http.MethodPut, "http://"+follower+"/copy/"+key+"/"+value.(string), nil)
		if resp, err := http.DefaultClient.Do(req); err == nil {
			resp.Body.Close()
		}
	}
}

func get(w http.ResponseWriter, r *http.Request) {
	value, found := data.Load(r.PathValue("key"))
	switch {
	case !isLeader && stalls && time.Since(started) > 3*time.Second:
		<-r.Context().Done()
	case !isLeader && lag == 0:
		redirect(w, r)
	case !found && missingStatus == "close":
		panic(http.ErrAbortHandler)
	case !found && missingStatus == "hang":
		<-r.Context().Done()
	case !found:
		respond(w, missingStatus, missingBody)
	case os.Getenv("GARBLE") != "" && time.Since(started) > time.Second:
		io.WriteString(w, "garbage")
	default:
		io.WriteString(w, value.(string))
	}
}
