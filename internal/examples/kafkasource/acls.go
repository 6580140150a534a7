package kafkasource

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// twoPhaseCommit is an operation of Kafka 4 that package kmsg does not know.
const (
	twoPhaseCommit     kmsg.ACLOperation = 15
	twoPhaseCommitName                   = "TWO_PHASE_COMMIT"
)

// ACLs is the read of [host.ACLAdmin]. A value that this package does not know is UNKNOWN.
func (c *Cluster) ACLs(ctx context.Context) (list []validate.ACL, _ error) {
	request := &kmsg.DescribeACLsRequest{
		ResourceType: kmsg.ACLResourceTypeAny, ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
		Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
	}
	answer, err := askAnyBroker(ctx, c, request.RequestWith)
	if err != nil {
		return nil, err
	}
	switch err := kerr.ErrorForCode(answer.ErrorCode); {
	case errors.Is(err, kerr.SecurityDisabled):
		return nil, host.Stalled(link.TaskSecurityDisabled, err)
	case err != nil:
		return nil, Explain(fmt.Errorf("describing ACLs: %w", err))
	}

	for _, resource := range answer.Resources {
		for _, a := range resource.ACLs {
			operation := a.Operation.String()
			if a.Operation == twoPhaseCommit {
				operation = twoPhaseCommitName
			}
			list = append(list, validate.ACL{
				ResourceType: resource.ResourceType.String(), PatternType: resource.ResourcePatternType.String(), Name: resource.ResourceName,
				Principal: a.Principal, Host: a.Host, Operation: operation, Permission: a.PermissionType.String(),
			})
		}
	}
	return list, nil
}

// EncodeACL returns an ACL in the form of a request.
func EncodeACL(a validate.ACL) (kmsg.CreateACLsRequestCreation, error) {
	c := kmsg.CreateACLsRequestCreation{ResourceName: a.Name, Principal: a.Principal, Host: a.Host, Operation: twoPhaseCommit}
	err := errors.Join(
		c.ResourceType.UnmarshalText([]byte(a.ResourceType)), c.ResourcePatternType.UnmarshalText([]byte(a.PatternType)),
		c.PermissionType.UnmarshalText([]byte(a.Permission)))
	if a.Operation != twoPhaseCommitName {
		err = errors.Join(err, c.Operation.UnmarshalText([]byte(a.Operation)))
	}
	return c, err
}
