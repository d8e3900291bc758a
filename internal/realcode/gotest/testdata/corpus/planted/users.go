package planted

import (
	"net/http"
	"sync"
)

// NewUserAPI returns a handler that creates users with PUT /users/NAME and looks them up with GET.
func NewUserAPI() http.Handler {
	var users sync.Map
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /users/{name}", func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusNoContent)
		if err := http.NewResponseController(w).Flush(); err != nil {
			return
		}
		// Bug: the response is sent before the write. If the client's next request arrives on another connection
		// while this handler is here, the user is not found.
		users.Store(r.PathValue("name"), true)
	})
	mux.HandleFunc("GET /users/{name}", func(w http.ResponseWriter, r *http.Request) {
		if _, ok := users.Load(r.PathValue("name")); !ok {
			http.NotFound(w, r)
		}
	})
	return mux
}
