// Package lockapi serves the lock, job and registry endpoints, and queues the requests that wait for a lock.
//
// To follow a request, start at [Locks.Handle]. A single store call both counts a request and performs its lock
// operation. Invalid lock requests must be counted too, so they make that call with a no-op command.
package lockapi
