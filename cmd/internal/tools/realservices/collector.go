package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// collector receives OTLP/HTTP in JSON on the loopback interface. Like the file exporter of the OpenTelemetry
// Collector, it stores each request's body as one line.
type collector struct {
	server    *httptest.Server
	exporter  *otlptrace.Exporter
	providers []*sdktrace.TracerProvider

	mu    sync.Mutex
	lines []byte
}

func startCollector() (c *collector, err error) {
	c = &collector{}
	c.server = httptest.NewServer(c)
	c.exporter, err = otlptracehttp.New(context.Background(),
		otlptracehttp.WithEndpointURL(c.server.URL+"/v1/traces"),
		otlptracehttp.WithEncoding(otlptracehttp.EncodingJSON),
		otlptracehttp.WithCompression(otlptracehttp.NoCompression))
	return c, err
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lines = append(append(c.lines, body...), '\n')
}

// provider returns a tracer provider that exports all spans of a service to the collector.
func (c *collector) provider(service string) *sdktrace.TracerProvider {
	p := sdktrace.NewTracerProvider(
		sdktrace.WithBatcher(c.exporter),
		sdktrace.WithSampler(sdktrace.AlwaysSample()),
		sdktrace.WithResource(resource.NewSchemaless(attribute.String("service.name", service))))
	c.providers = append(c.providers, p)
	return p
}

// close stops the providers and the collector, and returns all spans as OTLP JSON Lines.
func (c *collector) close() (lines []byte, err error) {
	for _, p := range c.providers { // the first Shutdown stops the shared exporter
		err = errors.Join(err, p.ForceFlush(context.Background()))
	}
	for _, p := range c.providers {
		err = errors.Join(err, p.Shutdown(context.Background()))
	}
	c.server.Close()
	return c.lines, err
}
