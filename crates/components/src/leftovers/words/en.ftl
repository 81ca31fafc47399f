component-leftovers = obsolete resources
