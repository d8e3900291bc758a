package site

import (
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"testing/fstest"

	"lightcone/experiments/result"
)

// InMemory returns the files as a file system.
func InMemory(files []result.File) fs.FS {
	folder := fstest.MapFS{}
	for _, f := range files {
		folder[f.Name] = &fstest.MapFile{Data: f.Data}
	}
	return folder
}

// Handler serves folder, but only to requests whose Host is a loopback name. That prevents other sites from reading it
// through DNS rebinding.
func Handler(folder fs.FS) http.Handler {
	files := http.FileServerFS(folder)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host := (&url.URL{Host: r.Host}).Hostname(); host != "localhost" && !net.ParseIP(host).IsLoopback() {
			http.Error(w, "this page is at localhost", http.StatusMisdirectedRequest)
			return
		}
		w.Header().Set("Cache-Control", "no-cache")
		files.ServeHTTP(w, r)
	})
}
