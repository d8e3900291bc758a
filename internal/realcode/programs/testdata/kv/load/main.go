// The load client reads and writes a few keys for a while, and reports its operations as JSON lines.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"
)

var client = &http.Client{Timeout: 500 * time.Millisecond}

type line map[string]any

func report(l line) { json.NewEncoder(os.Stdout).Encode(l) }

func request(method, url, body string) (string, error) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	resp, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = errors.New(resp.Status)
	}
	return string(data), err
}

func operate(id int, server string) {
	key := fmt.Sprint("k", rand.IntN(3))
	invoke := line{"lightcone": "invoke", "id": id, "op": "get", "key": key}
	method := http.MethodGet
	body := ""
	if rand.IntN(2) == 0 {
		method = http.MethodPut
		body = fmt.Sprint(id)
		invoke["op"] = "put"
		invoke["value"] = body
	}
	report(invoke)
	value, err := request(method, "http://"+server+"/"+key, body)
	switch {
	case err == nil && value != "":
		report(line{"lightcone": "ok", "id": id, "value": value})
	case err == nil:
		report(line{"lightcone": "ok", "id": id})
	case errors.Is(err, syscall.ECONNREFUSED):
		report(line{"lightcone": "fail", "id": id})
	}
}

func main() {
	server := flag.String("server", "db", "the server's host name")
	length := flag.Duration("for", 5*time.Second, "how long to run")
	flag.Parse()
	end := time.Now().Add(*length)
	for id := 1; time.Now().Before(end); id++ {
		time.Sleep(50 * time.Millisecond)
		operate(id, *server)
	}
}
