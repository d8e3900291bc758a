package stats

// Saturated is the utilization from which a processor or a pool of workers counts as having no capacity to spare.
const Saturated = 0.95
