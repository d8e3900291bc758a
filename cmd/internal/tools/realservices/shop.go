package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"
)

// The worker counts are all that the prediction knows about the services, apart from their spans.
const (
	webWorkers     = 8
	catalogWorkers = 4
	storeWorkers   = 4
)

// shop is three services. For each page, web calls catalog and store in parallel, and then sometimes store again.
// Catalog calls store for half of its requests.
type shop struct{ web, catalog, store *service }

func startShop(c *collector) *shop {
	s := &shop{
		web:     startService(c.provider("web"), webWorkers),
		catalog: startService(c.provider("catalog"), catalogWorkers),
		store:   startService(c.provider("store"), storeWorkers),
	}
	s.web.handle("GET /page", s.page)
	s.catalog.handle("GET /items/{id}", s.item)
	s.store.handle("GET /stock/{id}", func(context.Context) error { time.Sleep(exponential(10)); return nil })
	s.store.handle("GET /rows/{id}", func(context.Context) error { time.Sleep(logNormal(12, 0.6)); return nil })
	s.store.handle("POST /orders", func(context.Context) error { time.Sleep(uniform(15, 35)); return nil })
	return s
}

func (s *shop) page(ctx context.Context) error {
	id := rand.IntN(10_000)
	time.Sleep(uniform(1, 3))
	var parallel errgroup.Group
	parallel.Go(func() error { return send(ctx, s.web.client, "GET", fmt.Sprint(s.catalog.URL, "/items/", id)) })
	parallel.Go(func() error { return send(ctx, s.web.client, "GET", fmt.Sprint(s.store.URL, "/stock/", id)) })
	err := parallel.Wait()
	if err == nil && rand.Float64() < 0.3 {
		err = send(ctx, s.web.client, "POST", s.store.URL+"/orders")
	}
	time.Sleep(exponential(3))
	return err
}

func (s *shop) item(ctx context.Context) error {
	time.Sleep(logNormal(7, 0.5))
	if rand.Float64() < 0.5 {
		return send(ctx, s.catalog.client, "GET", fmt.Sprint(s.store.URL, "/rows/", rand.IntN(10_000)))
	}
	return nil
}

// close waits for the requests in flight, and stops the servers.
func (s *shop) close() {
	s.web.Close()
	s.catalog.Close()
	s.store.Close()
}

// service is an instrumented HTTP server on the loopback interface, with a pool of workers.
type service struct {
	*httptest.Server
	routes  *http.ServeMux
	workers *semaphore.Weighted // serves its waiters in FIFO order
	client  *http.Client        // for the calls that the service makes
}

func startService(provider trace.TracerProvider, workers int64) *service {
	options := []otelhttp.Option{otelhttp.WithTracerProvider(provider), otelhttp.WithPropagators(propagation.TraceContext{})}
	routes := http.NewServeMux()
	return &service{
		Server:  httptest.NewServer(otelhttp.NewHandler(routes, "server", options...)),
		routes:  routes,
		workers: semaphore.NewWeighted(workers),
		client:  &http.Client{Transport: otelhttp.NewTransport(newTransport(), options...)},
	}
}

// handle adds a route. A request waits for a worker inside its server span, and holds the worker during its calls.
func (s *service) handle(pattern string, work func(context.Context) error) {
	s.routes.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		err := s.workers.Acquire(r.Context(), 1)
		if err == nil {
			defer s.workers.Release(1)
			err = work(r.Context())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// newTransport returns a transport that uses no proxy and keeps its connections open.
func newTransport() *http.Transport { return &http.Transport{MaxIdleConnsPerHost: 1000} }

// send makes a request, and reads the whole response.
func send(ctx context.Context, client *http.Client, method, url string) error {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s %s: %s: %s", method, url, response.Status, body)
	}
	return errors.Join(err, response.Body.Close())
}

// The parameters of these distributions are in milliseconds, except for sigma.

func exponential(mean float64) time.Duration  { return milliseconds(mean * rand.ExpFloat64()) }
func uniform(low, high float64) time.Duration { return milliseconds(low + (high-low)*rand.Float64()) }

func logNormal(median, sigma float64) time.Duration {
	return milliseconds(median * math.Exp(sigma*rand.NormFloat64()))
}

func milliseconds(n float64) time.Duration { return time.Duration(n * float64(time.Millisecond)) }
