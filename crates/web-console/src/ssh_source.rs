//! PLACEHOLDER
use crate::source::*;
use futures_util::future::BoxFuture;
use ops::Failure;
pub struct SshSource;
impl SshSource {
    pub fn new(_: std::sync::Arc<crate::workspace::Workspace>) -> Self {
        Self
    }
}
impl Source for SshSource {
    fn interval(&self) -> std::time::Duration {
        std::time::Duration::from_secs(2)
    }
    fn observe(&self) -> BoxFuture<'_, Result<Observation, Unobserved>> {
        Box::pin(std::future::pending())
    }
    fn metrics(&self) -> BoxFuture<'_, Result<std::collections::BTreeMap<model::HostName, String>, Failure>> {
        Box::pin(std::future::pending())
    }
    fn history(
        &self,
        _: history::read::Filter,
    ) -> BoxFuture<'_, Result<ops::history::Report<history::read::Timeline>, Failure>> {
        Box::pin(std::future::pending())
    }
    fn backups(&self) -> BoxFuture<'_, Result<Option<ops::backup::Listing>, Failure>> {
        Box::pin(std::future::pending())
    }
}
