package report

import (
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
)

// By says what the rows of a report are.
type By string

// The kinds of rows.
const (
	ByEndpoint By = "endpoint"
	ByRoute    By = "route"
	ByProject  By = "project"
	ByPlan     By = "plan"
	ByKey      By = "key"
	ByUser     By = "user"
	ByClient   By = "client"
	ByAgent    By = "agent"
	ByUpstream By = "upstream"
	ByStatus   By = "status"
	ByMinute   By = "minute"
)

// Bys lists the kinds of rows, the default first.
var Bys = []By{ByEndpoint, ByRoute, ByProject, ByPlan, ByKey, ByUser, ByClient, ByAgent, ByUpstream, ByStatus, ByMinute}

// HasProject reports whether each row belongs to a project.
func (by By) HasProject() bool { return by == ByProject || by == ByKey || by == ByUser }

// takesSummaries reports whether a flood's summary says which row its requests belong to.
func (by By) takesSummaries() bool { return by == ByProject || by == ByStatus || by == ByMinute }

// needsCredential reports whether only a request with a credential can have a value.
func (by By) needsCredential() bool { return by.HasProject() || by == ByPlan }

// MinuteLayout is the form of a minute's name, in UTC. The filters since and until take it too.
const MinuteLayout = "2006-01-02 15:04"

// Label names a row.
type Label struct {
	Name      string // the value that its requests share; for a project, its id
	ProjectID string // the project of a project, key or user
	IsRemark  bool   // true if Name is a remark in parentheses, so that no filter selects the row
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

// label returns the row of an event. Endpoints aren't known until all events are, so it's not for those.
func (by By) label(e *audit.Event) Label {
	l := Label{Name: by.value(e)}
	switch {
	case l.Name == "":
		return none
	case by.HasProject():
		l.ProjectID = e.ProjectID
	}
	return l
}

func (by By) value(e *audit.Event) string {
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
