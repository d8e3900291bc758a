package planted

import "time"

// Prober checks the health of a server at a fixed interval.
type Prober struct {
	// Probed receives the address of each probe.
	Probed chan string

	target *probeTarget
	stop   chan struct{}
}

type probeTarget struct {
	address string
}

// StartProber starts to probe the server that the settings name. The caller must stop the prober.
func StartProber(settings *Settings, interval time.Duration) *Prober {
	p := &Prober{
		Probed: make(chan string),
		stop:   make(chan struct{}),
	}
	go p.loop(interval)
	// Bug: use before initialization. The loop is already running. If this goroutine is delayed here for one
	// interval, the first probe dereferences a nil target.
	p.target = &probeTarget{address: settings.Get("host")}
	return p
}

// Stop ends the probes.
func (p *Prober) Stop() {
	close(p.stop)
}

func (p *Prober) loop(interval time.Duration) {
	for {
		select {
		case <-time.After(interval):
		case <-p.stop:
			return
		}
		select {
		case p.Probed <- p.target.address:
		case <-p.stop:
			return
		}
	}
}
