package request

import "time"

// JobRequest holds the scheduled-job details of an acquire or a release. It's zero for other requests.
type JobRequest struct {
	JobHeader
	Worker    string // name of the worker that ran the job; set only for a release
	Reason    string // why the run failed
	Unwatched bool   // true if the job isn't watched because the limit on watched jobs was reached
}

// JobBody is the "job" field of an acquire response. Its presence tells the client that the gateway will record the
// job's success, so the client doesn't have to.
type JobBody struct {
	Now       string `json:"now"`
	Mark      any    `json:"mark"` // same format as the response to a lock read
	Unwatched bool   `json:"unwatched,omitempty"`
}

// JobHeader is a parsed protocol.HeaderJob, such as "succeeded; period=43200; started=2026-12-17T02:00:04.120Z; ago=0.002".
type JobHeader struct {
	Event                string // empty if the header is absent
	Period, Ago, Overdue time.Duration
	Started              time.Time
}
