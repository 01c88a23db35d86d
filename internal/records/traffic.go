package records

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health/traffic"
)

// WatchTraffic starts looking for failing routes and refused customers.
func (r *Records) WatchTraffic() *traffic.Watch {
	return traffic.Start(traffic.Config{
		Lists: r.lists, Logger: r.config.Logger,
		IsBlocked: func(id uuid.UUID) bool {
			project := r.config.Policy().Project(id)
			return project.Suspended || project.Removed
		},
	})
}
