package overload

// FirstWorker is the tag of the timer that ends the first worker's service.
const FirstWorker = service(0)
