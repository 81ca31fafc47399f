//! PLACEHOLDER
use crate::workspace::Workspace;
use std::sync::Arc;
pub struct Runs;
impl Runs {
    pub fn new(_: Arc<Workspace>) -> Arc<Self> {
        Arc::new(Self)
    }
    pub fn running(&self) -> Option<String> {
        None
    }
    pub async fn shut_down(&self) {}
}
pub fn routes() -> utoipa_axum::router::OpenApiRouter<Arc<Runs>> {
    Default::default()
}
