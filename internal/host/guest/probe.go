package guest

import "time"

// Probe is the part of the patched runtime that shows what a test depends on.
type Probe interface {
	// RunsTests sets the machine's *time.Location, and adds a switch point after each system call that wakes a goroutine.
	RunsTests(zone any)
	// Varied reports whether the node has done anything whose result may depend on the seed.
	Varied() bool
	// Started returns the number of goroutines that the node has started.
	Started() int
	// RotateLoops makes the loop over a map at one address, or every loop if that is 0, start at another entry.
	RotateLoops(only uintptr, by uint64)
	// Loops returns the addresses of the loops that have run since RotateLoops.
	Loops() []uintptr
}

// startProbe runs before the simulation starts, so it reads the real files.
func (d *driver) startProbe() {
	zone, err := time.LoadLocation(d.job.Calendar.Zone)
	if err != nil { // neither the system nor the toolchain has a database of zones
		zone = time.UTC
	}
	d.probe.RunsTests(zone)
	if r := d.job.Rotation; r != nil {
		d.probe.RotateLoops(r.Loop, r.By)
	}
}

func (d *driver) loops() (all []Loop) {
	for _, address := range d.probe.Loops() {
		if frames := resolve([]uintptr{address}); len(frames) > 0 {
			all = append(all, Loop{address, frames[0]})
		}
	}
	return all
}
