package request

import "github.com/google/uuid"

// Tests that send whole requests need packages that import this one, so they are in package request_test.

const (
	CodeAuditUnavailable = codeAuditUnavailable
	LongLogWait          = longLogWait
	MaxAuditedPath       = maxAuditedPath
	MaxQueryScan         = maxQueryScan
	MaxSearchedID        = maxSearchedID
	ServedProjects       = servedProjects
)

func (r *Record) SetAdmitter(a Admitter) { r.admitter = a }

func TrafficOf(project uuid.UUID) TrafficInfo { return TrafficInfo{project: project} }
