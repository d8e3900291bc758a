package services

import "time"

// RateLimit is a token bucket that starts full and is refilled continuously, like Envoy's local rate limit. Each
// instance has its own.
type RateLimit struct {
	Rate  float64 // tokens added per second
	Burst int     // capacity of the bucket; by default the tokens of one second, and at least 1
}

// Outliers configures outlier detection, with the algorithm and the defaults of Envoy's OutlierDetection. Each calling
// instance ejects instances on its own, from the results of its own attempts. Errors, timeouts and refused calls count as
// failures, but rejections by a RateLimit do not.
type Outliers struct {
	Consecutive int           // consecutive failures that eject an instance; default 5
	Every       time.Duration // interval between sweeps, which compare success rates and end ejections; default 10 s
	Base        time.Duration // an ejection lasts this long times the number of recent ejections; default 30 s
	Max         time.Duration // upper limit of that time; default 300 s, or Base if that is longer
	MaxEjected  *float64      // the largest share of the instances that may be ejected; default 0.1
	AlwaysOne   bool          // one instance may be ejected even if that exceeds MaxEjected
	// IgnoreHealth keeps an instance ejected when it passes a health check. By default that ends the ejection.
	IgnoreHealth bool

	// A sweep considers the instances that had at least Volume attempts in the interval. If there are at least Hosts of
	// them, it ejects those whose success rate is more than Deviations standard deviations below the mean. The defaults
	// are 100, 5 and 1.9.
	Volume, Hosts int
	Deviations    float64
}

// ScalePolicy is the algorithm of an autoscaler.
type ScalePolicy string

// The scaling policies. The default is TargetTracking.
const (
	// TargetTracking sizes the group for the target, plus one for each instance that does not respond. It makes no
	// decision while instances warm up or during a cool-down.
	TargetTracking ScalePolicy = "target-tracking"
	// Kubernetes is the algorithm of the HorizontalPodAutoscaler. It changes the defaults to the metric CPU, a Target
	// of 0.8, an evaluation Every 15 s, a Tolerance of 0.1 and a Window of 5 min. It keeps evaluating while instances
	// warm up, makes cautious assumptions about instances without a measurement, and in 15 s at most doubles the group
	// or adds four instances, whichever is more.
	Kubernetes ScalePolicy = "kubernetes"
)
