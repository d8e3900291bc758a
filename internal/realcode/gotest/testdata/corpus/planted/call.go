package planted

import "errors"

// ErrNoResponse means that the backend hung up without a response.
var ErrNoResponse = errors.New("connection closed without a response")

// Call runs a backend for one request and waits for its response. The backend sends at most one response.
func Call(backend func(response chan<- string)) (string, error) {
	response := make(chan string, 1)
	hungUp := make(chan struct{})
	go func() {
		defer close(hungUp)
		backend(response)
	}()
	// Bug: select picks the wrong ready case. If the backend responds and hangs up before the caller gets here,
	// both cases are ready, and select may report an error although there is a response.
	select {
	case body := <-response:
		return body, nil
	case <-hungUp:
		return "", ErrNoResponse
	}
}
