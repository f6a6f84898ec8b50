package zookeeper

var InOrder = inOrder
