package report

import (
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
)

// Dimension is the dimension by which a report groups requests.
type Dimension string

// The supported dimensions.
const (
	ByEndpoint Dimension = "endpoint"
	ByRoute    Dimension = "route"
	ByProject  Dimension = "project"
	ByPlan     Dimension = "plan"
	ByKey      Dimension = "key"
	ByUser     Dimension = "user"
	ByClient   Dimension = "client"
	ByAgent    Dimension = "agent"
	ByUpstream Dimension = "upstream"
	ByStatus   Dimension = "status"
	ByMinute   Dimension = "minute"
)

// Dimensions lists the dimensions, starting with the default.
var Dimensions = []Dimension{ByEndpoint, ByRoute, ByProject, ByPlan, ByKey, ByUser, ByClient, ByAgent, ByUpstream, ByStatus, ByMinute}

// HasProject reports whether each row belongs to a project.
func (by Dimension) HasProject() bool { return by == ByProject || by == ByKey || by == ByUser }

// takesSummaries reports whether a flood summary has enough detail to be grouped by this dimension.
func (by Dimension) takesSummaries() bool { return by == ByProject || by == ByStatus || by == ByMinute }

// needsCredential reports whether this dimension applies only to requests with a credential.
func (by Dimension) needsCredential() bool { return by.HasProject() || by == ByPlan }

// MinuteLayout is the time layout for the names of minute rows, in UTC. The since and until filters also accept it.
const MinuteLayout = "2006-01-02 15:04"

// Label names a row.
type Label struct {
	Name      string // the value that the row is grouped by; for a project, its ID
	ProjectID string // set for project, key and user rows
	IsRemark  bool   // true if Name is a remark like "(none)", which can't be used as a filter
}

var (
	none         = Label{Name: "(none)", IsRemark: true}
	noDetails    = Label{Name: "(no details)", IsRemark: true}
	unknownPaths = Label{Name: "(unknown paths)", IsRemark: true}
	furtherRows  = Label{Name: "(further rows)", IsRemark: true}
)

func (l Label) clone() Label {
	return Label{strings.Clone(l.Name), strings.Clone(l.ProjectID), l.IsRemark}
}

// label returns the label of e's row. It doesn't support ByEndpoint, because endpoints aren't known until all events
// have been read.
func (by Dimension) label(e *audit.Event) Label {
	l := Label{Name: by.value(e)}
	switch {
	case l.Name == "":
		return none
	case by.HasProject():
		l.ProjectID = e.ProjectID
	}
	return l
}

func (by Dimension) value(e *audit.Event) string {
	switch by {
	case ByRoute:
		return e.Route
	case ByProject:
		return e.ProjectID
	case ByPlan:
		return e.Plan
	case ByKey:
		return e.KeyID
	case ByUser:
		return e.UserID
	case ByClient:
		return e.Client
	case ByAgent:
		return e.UserAgent
	case ByUpstream:
		if !strings.Contains(e.Upstream, ",") { // 0.9.0 lists all instances if none was reached
			return e.Upstream
		}
	case ByStatus:
		return strconv.Itoa(e.Status)
	case ByMinute, ByEndpoint:
	}
	return ""
}

func minuteLabel(minute int32) Label { return Label{Name: startOf(minute).Format(MinuteLayout)} }

func startOf(minute int32) time.Time { return time.Unix(int64(minute)*60, 0).UTC() }
