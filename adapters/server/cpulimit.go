package server

import "errors"

// A cpuLimiter is a site that can give a node a CPU quota until the site is closed.
type cpuLimiter interface {
	LimitCPU(node string, quota float64) error
}

// limitCPUs applies the world's CPU limit to a cluster that has formed. A limit on the setup commands, such as initdb,
// would change no measurement, and only make the start time out.
func (c *Cluster) limitCPUs() error {
	if c.world.CPULimit == 0 {
		return nil
	}
	site, ok := c.site.(cpuLimiter)
	if !ok {
		return errors.New("cpu.limit: the host cannot limit the CPU time of a node")
	}
	for _, node := range c.world.Nodes {
		if err := site.LimitCPU(node, c.world.CPULimit); err != nil {
			return err
		}
	}
	return nil
}
