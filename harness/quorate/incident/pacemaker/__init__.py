"""Why Pacemaker moved a resource, left it down, or ran it twice."""
