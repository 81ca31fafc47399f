component-leftovers = 废弃资源
