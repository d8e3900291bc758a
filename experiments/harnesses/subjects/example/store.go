// Package example is the example of docs/howto/test-a-cluster.md: a server that knows nothing of lightcone, and its test.
package example

import (
	"errors"
	"net/http"
	"os"
	"path"
)

// serve creates a file for each POST, and serves the files.
func serve() error {
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServer(http.Dir(".")))
	mux.HandleFunc("POST /", func(w http.ResponseWriter, r *http.Request) {
		f, err := os.Create(path.Base(r.URL.Path))
		if err == nil {
			err = errors.Join(f.Sync(), f.Close())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	return http.ListenAndServe(":80", mux)
}
