// Command realservices tests lightcone's predictions against a real program.
//
//	make real-services
//
// It runs three HTTP services on the loopback interface, instrumented with the OpenTelemetry Go SDK, and then:
//
//  1. sends requests at a low rate, and collects the spans from the SDK's OTLP exporter;
//  2. gives the spans and the worker counts to lightcone import, and lets lightcone run predict the saturation rate and
//     the latency at 70 % of that rate;
//  3. measures the latency at that load, and the throughput under overload.
//
// The exit code is 1 if the predicted median or saturation rate differs from the measured one by more than 25 %.
//
// The services share one process, and sleep instead of computing, so the experiment covers queueing for workers but not
// contention for CPUs. The command needs the wall clock, so it is not a test. It is a module of its own, which keeps the
// SDK out of lightcone's dependencies.
package main
