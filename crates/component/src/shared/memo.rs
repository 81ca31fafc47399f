//! Computes cluster-wide values once while every host of a cluster is visited.
//!
//! Definitions are functions of a cluster and one host, and many of them need a fact about all hosts, such as where
//! another component runs. Deriving that for each host would make planning quadratic. The values cannot be stored in the
//! [`Cluster`], whose fields are public and change. They are kept only while [`memoized`] borrows it, so they are never
//! stale, and results are the same with and without it.

use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use model::{Cluster, Host, HostName};

use crate::Component;

struct Memo {
    /// Never dereferenced. Identifies the cluster, because modified copies of it must not see these values.
    cluster: *const Cluster,
    values: HashMap<&'static str, Rc<dyn Any>>,
}

thread_local! {
    static CURRENT: RefCell<Option<Memo>> = const { RefCell::new(None) };
}

/// Restores the enclosing memo, also after a panic.
struct RestoreGuard(Option<Memo>);

impl Drop for RestoreGuard {
    fn drop(&mut self) {
        CURRENT.set(self.0.take());
    }
}

/// Runs `work` with a cache for values derived from `cluster`. Wrap loops over all hosts in it.
pub fn memoized<R>(cluster: &Cluster, work: impl FnOnce() -> R) -> R {
    if is_active(cluster) {
        return work();
    }
    let _restore = RestoreGuard(CURRENT.replace(Some(Memo { cluster, values: HashMap::new() })));
    work()
}

fn is_active(cluster: &Cluster) -> bool {
    CURRENT.with_borrow(|memo| memo.as_ref().is_some_and(|memo| std::ptr::eq(memo.cluster, cluster)))
}

/// The result of `derive`, which must depend on nothing but `cluster`. `key` must contain a dot, because keys without
/// one are component IDs.
pub fn get<T: 'static>(cluster: &Cluster, key: &'static str, derive: impl FnOnce() -> T) -> Rc<T> {
    if !is_active(cluster) {
        return Rc::new(derive());
    }
    let cached = CURRENT.with_borrow(|memo| memo.as_ref()?.values.get(key).cloned());
    cached.and_then(|value| value.downcast::<T>().ok()).unwrap_or_else(|| {
        let value = Rc::new(derive());
        let stored: Rc<dyn Any> = Rc::<T>::clone(&value);
        CURRENT.with_borrow_mut(|memo| memo.as_mut().map(|memo| memo.values.insert(key, stored)));
        value
    })
}

/// Whether `host` is among the hosts of `component`.
pub fn runs_on(component: &dyn Component, cluster: &Cluster, host: &Host) -> bool {
    if !is_active(cluster) {
        return component.hosts(cluster).iter().any(|other| other.name == host.name);
    }
    let names = || component.hosts(cluster).into_iter().map(|host| host.name.clone()).collect::<BTreeSet<HostName>>();
    get(cluster, component.id(), names).contains(&host.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_memoized_only_within_the_scope_of_its_cluster() {
        let three = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let single = model::parse(model::preset(model::Preset::Single)).unwrap();
        let count = |cluster: &Cluster| get(cluster, "test.count", || cluster.hosts.len());
        let first = memoized(&three, || {
            let first = count(&three);
            assert_eq!((*count(&single), *memoized(&single, || count(&single))), (1, 1));
            assert!(Rc::ptr_eq(&first, &memoized(&three, || count(&three))));
            first
        });
        assert_eq!(*first, 3);
        assert!(!Rc::ptr_eq(&first, &count(&three)));
    }
}
